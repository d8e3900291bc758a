about: Hunt with crashes and restarts, possibly during an election, on a network with bounded delays
protocol: bully
nodes: 5
duration: 5s
network: {latency: "uniform(1ms, 12ms)"}
faults:
  - {kind: crash, up: exponential(mean=2s), down: exponential(mean=400ms)}
