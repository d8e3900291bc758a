protocol: raft
nodes: 3
duration: 1s
clients: {count: 1, timeout: 100ms, tokens: true, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms, mix: {put: 1}}}
faults:
  - {kind: drift, nodes: [0, 1, 2], ppm: 200000, at: 0s}
