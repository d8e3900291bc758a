protocol: primary-backup
nodes: 3
duration: 10s
clients: {count: 1, timeout: 100ms, tokens: true, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms, mix: {put: 1}}}
faults:
  - {kind: crash, node: 1, at: 1s, for: 3s}
  - {kind: crash, node: 2, at: 3s, for: 20s}
