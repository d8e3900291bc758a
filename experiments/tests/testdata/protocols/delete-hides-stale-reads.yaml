# One client reads, writes and deletes one key on both sides of a partition.
protocol: quorum
params: {read: 1, write: 1, repair: false}
nodes: 3
duration: 3s
clients: {count: 1, timeout: 100ms, workload: {think: 10ms, keys: {count: 1}, mix: {get: 1, put: 1, delete: 0.05}}}
faults:
  - {kind: partition, from: [0, 1], to: [2], at: 1s}
