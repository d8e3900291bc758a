# A server with a capacity of 100 requests per second pauses for 8 s. Clients retry immediately after each 500 ms
# timeout, up to a maximum number of attempts. Whether the overload ever ends depends on the load times the number of
# attempts.
name: retry-threshold
study: retry-threshold
about: At what load and number of attempts does an overload become permanent?
protocol: overload
params:
  service: 10ms
  distribution: exponential
  good: 2s
nodes: 1
duration: 140s
network:
  latency: 1ms
clients:
  count: 50
  timeout: 500ms
  retry: {policy: fixed, base: 0ms, attempts: 4}
  workload:
    loop: open
    rate: 1.4/s
    mix: {get: 1}
faults:
  - {kind: pause, node: 0, at: 10s, for: 8s}
checks: [the queue stays within its limit, no worker idles while a request waits, every request is accounted for, a request waits]

vary:
  clients.retry.attempts: [1, 2, 3, 4]
  load: # operations per second
    cases:
      10: {clients.workload.rate: 0.2/s}
      20: {clients.workload.rate: 0.4/s}
      30: {clients.workload.rate: 0.6/s}
      40: {clients.workload.rate: 0.8/s}
      60: {clients.workload.rate: 1.2/s}
      80: {clients.workload.rate: 1.6/s}
seeds: 5
full: {seeds: 200, duration: 300s} # near the threshold, one run in a few hundred needs more than 140 s to recover
metrics: [recovered, time to recover, attempts per operation after the outage, peak load]
plot:
  - {name: recovered, title: Overloads that end, x: load, y: recovered, by: clients.retry.attempts, kind: lines, statistic: share, log: none}
  - {name: recovery, title: Recovery time after the outage, x: load, y: time to recover, by: clients.retry.attempts, kind: lines, log: y}
expect:
  - {metric: recovered, value: "load*attempts < 100 ? 1 : 0"}
