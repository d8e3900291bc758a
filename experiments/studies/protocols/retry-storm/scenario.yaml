# A server with a capacity of 100 requests per second receives 70, and has an 8 s outage. Either it pauses and requests
# queue up, or it crashes and they are lost. Clients time out after 500 ms, make up to four attempts, and give up after
# 2 s. The retries keep the server from recovering: its queueing delay exceeds the timeout, so all its work is wasted,
# and every wasted request is retried.
name: retry-storm
study: retry-storm
about: How long does an overload last after the outage that caused it?
protocol: overload
params:
  service: 10ms
  distribution: exponential
  good: 2s
nodes: 1
duration: 100s
network:
  latency: 1ms
clients:
  count: 50
  timeout: 500ms
  deadline: 2s
  retry: {policy: fixed, base: 0ms, attempts: 4}
  workload:
    loop: open
    rate: 1.4/s
    mix: {get: 1}
faults:
  - {kind: pause, node: 0, at: 20s, for: 8s}
checks: [the queue stays within its limit, no worker idles while a request waits, every request is accounted for, a request waits]

vary:
  outage:
    cases:
      stall: {"faults[0].kind": pause}
      crash: {"faults[0].kind": crash}
  policy:
    cases:
      at once: {clients.retry: {policy: fixed, base: 0ms, attempts: 4}}
      back-off: {clients.retry: {policy: exponential, base: 100ms, cap: 10s, attempts: 4}}
      jitter: {clients.retry: {policy: full-jitter, base: 100ms, cap: 10s, attempts: 4}}
      no retry: {clients.retry: {policy: none}}
      budget: {clients.retry.budget: {tokens: 10, ratio: 0.1}}
      deadlines: {clients.propagate: true}
      short queue: {params.queue: 30}
      newest first: {params.discipline: lifo}
seeds: 10
full: {seeds: 1000}
metrics: [recovered, time to recover, success rate after the outage, peak load, attempts per operation after the outage, wasted work]
baseline: {policy: at once}
plot:
  - {name: recovered, title: Runs that recover within 70 s, x: policy, y: recovered, by: outage, kind: bars, statistic: share}
  - {name: recovery, title: Recovery time after the outage, x: policy, y: time to recover, by: outage, kind: bars}
  - {name: served, title: Goodput in the 70 s after the outage, x: policy, y: success rate after the outage, by: outage, kind: bars}

expect:
  - {metric: recovered, value: 0, where: {outage: stall, policy: at once}}
  - {metric: recovered, value: 0, where: {outage: stall, policy: back-off}}
  - {metric: recovered, value: 0, where: {outage: stall, policy: jitter}}
  - {metric: recovered, value: 1, where: {outage: stall, policy: no retry}}
  - {metric: recovered, value: 1, where: {outage: stall, policy: budget}}
  - {metric: recovered, value: 1, where: {outage: stall, policy: deadlines}}
  - {metric: recovered, value: 1, where: {outage: stall, policy: short queue}}
  - {metric: recovered, value: 1, where: {outage: stall, policy: newest first}}
  - {metric: attempts per operation after the outage, value: 4, within: 1%, where: {outage: stall, policy: at once}}
  - {metric: attempts per operation after the outage, value: 1, where: {outage: stall, policy: no retry}}
  - {metric: success rate after the outage, value: 0, where: {outage: stall, policy: at once}}
  - {metric: success rate after the outage, at-least: 0.95, where: {outage: stall, policy: deadlines}}
  - {metric: success rate after the outage, at-least: 0.95, where: {outage: stall, policy: short queue}}
  - {metric: success rate after the outage, at-least: 0.95, where: {outage: stall, policy: newest first}}
  - {metric: recovered, value: 1, where: {outage: crash, policy: no retry}}
  - {metric: recovered, value: 1, where: {outage: crash, policy: budget}}
  - {metric: recovered, value: 1, where: {outage: crash, policy: deadlines}}
  - {metric: recovered, value: 1, where: {outage: crash, policy: short queue}}
  - {metric: recovered, value: 1, where: {outage: crash, policy: newest first}}
  - {metric: recovered, at-most: 0.5, where: {outage: crash, policy: at once}}
