# The primary stops just after its ping at 1 s. The view service, node 0, waits for the timeout and promotes the backup.
name: failover-timeout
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
  - {kind: stop, node: primary, at: 1001ms}

seeds: 30
vary:
  params.timeout: {from: 200ms, to: 1s, step: 200ms}
metrics: [downtime, takeover, writes_lost]
expect:
  # The ping arrives at the moment of the crash. The view change then takes five messages of 1 ms.
  - {metric: takeover, value: timeout + 5 * 0.001}
  - {metric: writes_lost, statistic: max, at-most: 0}
plot:
  - {name: takeover, title: Takeover time of one failover, x: params.timeout, y: takeover}
  - {name: downtime, title: Downtime of one failover, x: params.timeout, y: downtime}
