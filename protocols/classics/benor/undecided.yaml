# violates: all processes decide
about: "With a coin that always shows 1, the adversary prevents a decision: every round ends with two processes holding 0 and one holding 1"
protocol: ben-or
params: {coin: one, adversary: 100}
nodes: 3
duration: 68ms
network: {latency: 10ms}
trace: {width: 1300, level: messages, whole: true}
