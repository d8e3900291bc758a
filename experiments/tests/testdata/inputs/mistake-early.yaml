protocol: detector
nodes: 2
duration: 10s
params: {pairs: star}
faults:
  - {kind: mute, node: 1, at: 0.05s, for: 5s}
  - {kind: mute, node: 1, at: 8.05s, for: 0.4s}
