about: Hunt with f Byzantine replicas, and delayed and duplicated messages
protocol: pbft
params: {requests: 3}
nodes: 6
duration: 60s
network: {latency: exponential(mean=10ms), duplicate: 0.05, reorder: {share: 0.1, by: exponential(mean=150ms)}}
faults: [{kind: lie, at: 0s, nodes: [0], how: random}]
swarm:
  faults[0].how: [silent, twofaced, corrupt, replay, delay, random]
  liars:
    cases:
      the primary: {}
      the next primary: {"faults[0].nodes": [1]}
      a backup: {"faults[0].nodes": [2]}
      two of seven: {nodes: 9, params.replicas: 7, params.f: 2, "faults[0].nodes": [0, 1]}
