protocol: idle
nodes: 1
duration: 10s
availability: {works: n0, warm-up: 1s}
faults:
  - {kind: crash, node: 0, at: 3s, for: 4s}
