# A primary, n0, and its backup, n1, which takes over after 200 ms without hearing from the primary. Four clients write
# and read. For 1.5 s the two servers cannot reach each other, but the clients can reach both.
name: pair
about: Can two servers fail over by themselves?
protocol: primary-backup
params: {replication: sync, failover: naive, fencing: false, ping: 50ms, timeout: 200ms, phase: aligned}
nodes: 2
duration: 7s
network: {latency: 5ms}
disk: {latency: 2ms}
clients:
  count: 4
  timeout: 100ms
  deadline: 2s
  retry: {policy: full-jitter, base: 10ms, cap: 80ms}
  tokens: true
  sticky: true
  workload:
    think: exponential(mean=20ms)
    keys: {count: 5}
    mix: {get: 1, put: 3}
faults:
  - {kind: partition, from: [0], to: [1], at: 3s, for: 1500ms}
checks: [a backup takes over]
