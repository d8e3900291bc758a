# There is one key, and n2 misses its second write.
protocol: quorum
params: {repair: false, hand-off: 0s, sync-every: 0s}
nodes: 3
duration: 2s
clients:
  count: 1
  timeout: 500ms
  workload: {loop: none}
  requests:
    - {at: 100ms, to: 0, operation: put, key: x, value: A}
    - {at: 1100ms, to: 0, operation: put, key: x, value: B}
faults:
  - {kind: isolate, node: 2, at: 1s}
