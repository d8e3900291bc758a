protocol: raft
nodes: 3
duration: 5s
availability: {}
clients: {count: 1, timeout: 100ms, tokens: true, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms, mix: {put: 1}}}
faults:
  - {kind: omit-receive, p: 1, node: leader, at: 1s, for: 3s}
