name: chain
about: How available is a chain of five services that are each up 99% of the time, and how much worse is a slow service than a dead one?
services:
  gateway: {errors: 0.01, workers: 100, time: 1ms, calls: [orders]}
  orders: {errors: 0.01, workers: 100, time: 1ms, calls: [pricing]}
  pricing: {errors: 0.01, workers: 100, time: 1ms, calls: [stock]}
  stock: {errors: 0.01, workers: 100, time: 1ms, calls: [db]}
  db: {errors: 0.01, time: 10ms}
clients:
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 50/s}
network: {latency: 0s}
duration: 60s

vary:
  case:
    cases:
      healthy: {}
      one retry:
        clients.retry: {policy: fixed, base: 10ms, attempts: 2}
      dead leaf:
        faults: [{kind: crash, service: db, at: 20s, for: 6s}]
      slow leaf:
        faults: [{kind: slow, service: db, factor: 20, at: 20s, for: 6s}]
      slow with breaker:
        faults: [{kind: slow, service: db, factor: 20, at: 20s, for: 6s}]
        services.stock.calls: [{to: db, timeout: 100ms, breaker: {window: 10, open: 1s}}]
seeds: 20
full: {seeds: 200}
metrics: [availability, "latency, 99th percentile"]
baseline: {case: dead leaf}
plot:
  - {name: availability, title: Availability of five 99% services in series, x: case, y: availability, kind: points}
  - {name: tail, title: 99th percentile latency, x: case, y: "latency, 99th percentile"}
expect:
  - {metric: availability, where: {case: healthy}, value: 0.99^5}
  - {metric: availability, where: {case: one retry}, value: 1 - (1 - 0.99^5)^2}
  - {metric: availability, where: {case: dead leaf}, value: 0.99^5 * (1 - 6/60)}
  # Fluid model: the leaf's utilization is 0.48. Requests wait more than 1 s from the time given by the second term
  # until that given by the first.
  - {metric: availability, where: {case: slow leaf}, value: 0.99^5 * (1 - ((6 - 6/20 - 1)/(1 - 0.48) - 1/(20*0.48 - 1))/60), within: 1%}
  - {metric: availability, where: {case: slow with breaker}, at-least: 0.99^5 * (1 - (6 + 1)/60), at-most: 0.99^5 * (1 - 6/60)}
  - {metric: "latency, 99th percentile", where: {case: healthy}, value: "4 + 1000 * mg1_quantile(1 - 0.01/0.99^4, 0.99^4 * clients.workload.rate, services.db.time)"}
  - {metric: "latency, 99th percentile", where: {case: slow leaf}, at-least: 1000 * clients.timeout}
  - {metric: "latency, 99th percentile", where: {case: slow with breaker}, at-most: 4 + 100}
