protocol: contention
nodes: 3
duration: 10s
faults:
  - {kind: drift, node: 1, ppm: -10000, at: 1s}
