protocol: primary-backup
nodes: 3
duration: 3s
clients: {count: 1, timeout: 100ms, tokens: true, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms, mix: {put: 1}}}
faults:
  - {kind: isolate, node: 1, at: 1s}
  - {kind: stop, node: 1, at: 2s}
