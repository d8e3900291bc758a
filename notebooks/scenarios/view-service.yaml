# Three servers, n1 to n3, with n1 as the initial primary, and a view service, n0, that can decide which is the primary.
# It is not used yet: each backup decides by itself.
name: view-service
about: What does it take to fail over safely?
protocol: primary-backup
params: {replication: sync, failover: naive, fencing: false, ping: 50ms, timeout: 200ms, phase: aligned}
nodes: 4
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
  - {kind: pause, node: 1, at: 3s, for: 1500ms}
checks: [a backup takes over, linearizable]
