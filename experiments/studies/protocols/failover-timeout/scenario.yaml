# The primary stops at 1 s, between two pings. The view service, node 0, waits for the timeout and promotes the backup.
name: failover-timeout
study: failover-timeout
about: How long do writes stop when the primary fails, for each failover timeout?
protocol: primary-backup
params: {ping: 50ms, timeout: 200ms}
nodes: 3
duration: 3s
clients:
  count: 1
  timeout: 50ms
  tokens: true
  sticky: true
  retry: {policy: full-jitter, base: 10ms, cap: 20ms}
  workload: {think: exponential(mean=10ms), mix: {put: 1}}
faults:
  - {kind: stop, node: primary, at: 1s}

seeds: 30
vary:
  params.timeout: {from: 200ms, to: 1s, step: 200ms}
metrics: [downtime, takeover, writes_lost]
expect:
  # The last ping left half an interval before the crash, on average. That ping and the view change take six messages of 1 ms.
  - {metric: takeover, value: timeout - params.ping / 2 + 6 * 0.001}
  - {metric: writes_lost, statistic: max, at-most: 0}
plot:
  - {name: downtime, title: Downtime of one failover, x: params.timeout, y: downtime}
  - {name: takeover, title: Takeover time of one failover, x: params.timeout, y: takeover}
