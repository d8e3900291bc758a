# A primary, two backups and a view service. The primary crashes: how long does it take until another server
# acknowledges writes, and which writes are lost? The study repeats this with a pause and with a partition, for every
# failover and replication mode.
name: failover
study: failover
about: What does each failover mode cost, and can there be two primaries at once?
protocol: primary-backup
params:
  replication: sync
  failover: view-service
  ping: 50ms
  timeout: 200ms
nodes: 4
duration: 8s
network:
  latency: 5ms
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
  - {kind: crash, node: 1, at: 3s, for: 2s}
