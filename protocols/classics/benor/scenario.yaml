about: Hunt with a minority that crashes permanently, possibly in the middle of a broadcast, and delayed and duplicated messages
protocol: ben-or
nodes: 3
duration: 10m
network:
  latency: exponential(mean=5ms)
  duplicate: 0.05
  reorder: {share: 0.25, by: exponential(mean=1s)}
  timing: {model: asynchronous, starved: {share: 0.3, for: 200ms}}
faults: [{kind: crash, up: exponential(mean=1s), down: 1h, effect: 3}]
budget: {f: 1}
swarm:
  size: {cases: {three: {}, four: {nodes: 4}, five: {nodes: 5, budget.f: 2}}}
