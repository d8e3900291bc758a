# Node 0 grants a lock to four other nodes, under message loss, crashes and pauses.
protocol: lock
nodes: 5
duration: 20s
network: {latency: "uniform(1ms, 10ms)", loss: 0.05}
faults:
- {kind: crash, up: exponential(mean=3s), down: exponential(mean=200ms)}
- {kind: pause, up: exponential(mean=3s), down: exponential(mean=100ms)}
