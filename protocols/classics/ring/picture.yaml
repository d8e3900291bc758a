about: "Ring election: each ID travels until it meets a higher one, so only the highest ID returns to its sender"
protocol: ring-election
params: {order: falling}
nodes: 4
network: {latency: 10ms}
trace: {width: 1000}
