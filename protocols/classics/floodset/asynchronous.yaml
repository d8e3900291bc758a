# violates: all decisions agree
about: "FloodSet without a bound on delays: no node crashes and no message is lost, but the value 0 misses both rounds, so only n0 decides it"
protocol: floodset
nodes: 3
network: {latency: 20ms}
faults: [{kind: disturb, from: [0], to: [1, 2], one-way: true, at: 0s, delay: 100ms}]
trace: {width: 1300, level: messages}
