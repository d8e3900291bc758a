protocol: detector
nodes: 2
duration: 10s
params: {pairs: star, algorithm: phi, timeout: 5s}
faults:
  - {kind: mute, node: 1, at: 1.05s, for: 3s}
