protocol: idle
nodes: 1
duration: 10s
availability: {works: n0}
faults:
  - {kind: crash, node: 0, at: 6s, for: 20s}
