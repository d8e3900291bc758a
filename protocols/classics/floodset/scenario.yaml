# With params.rounds=2, the hunt finds a chain of two crashes. If you change params.f, change budget.f to match.
about: Hunt with f nodes that crash permanently, possibly in the middle of a broadcast; every message arrives within its round
protocol: floodset
params: {f: 2}
nodes: 4
duration: 1s
network: {latency: "uniform(1ms, 40ms)"}
faults:
  - {kind: crash, node: 0, up: exponential(mean=30ms), down: 1h, effect: 3} # it has the smallest input
  - {kind: crash, up: "uniform(40ms, 200ms)", down: 1h, effect: 3}
budget: {f: 2}
swarm:
  nodes: [4, 5]
