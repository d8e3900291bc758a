# Two writes fall in one tick of the wall clock, and the earlier one wins the tie.
protocol: quorum
params: {replicas: 3, read: 2, write: 2, resolution: 1s}
nodes: 3
duration: 3s
clients:
  count: 1
  timeout: 500ms
  workload: {loop: none}
  requests:
    - {at: 1100ms, to: 2, operation: put, key: x, value: A}
    - {at: 1200ms, to: 0, operation: put, key: x, value: B}
    - {at: 2100ms, to: 1, operation: get, key: x}
