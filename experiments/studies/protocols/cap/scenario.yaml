# Five servers and six clients. For eight seconds, two servers and three clients are cut off from the rest. The study
# runs the scenario with Raft, and again with an always-available store, using the same partition, delays and requests.
name: cap
study: cap
about: During a network partition, what do the clients of a consistent store see, and what do the clients of an available store see?
protocol: raft
params:
  election-min: 150ms
  election-max: 300ms
  heartbeat: 50ms
  pre-vote: true
  check-quorum: true
nodes: 5
regions: [east, east, east, west, west]
duration: 30s
network:
  latency: uniform(1ms, 10ms)
clients:
  count: 6
  regions: [east, east, east, west, west, west]
  near: true
  timeout: 250ms
  deadline: 2s
  retry: {policy: full-jitter, base: 10ms, cap: 200ms}
  tokens: true
  sticky: true
  workload:
    loop: open
    rate: 8/s
    keys: {count: 10}
    mix: {get: 1, put: 1}
faults:
  - {kind: partition, name: wan, nodes: [3, 4, 8, 9, 10], at: 8s, for: 8s}
trace: {level: messages}
