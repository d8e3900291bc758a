name: dead-or-slow
about: Why does a shop survive when an optional dependency is dead, but not when it is slow?
services:
  shop:
    workers: 10
    queue: 0
    time: 10ms
    calls: # the page is still served without reviews
      - {to: reviews, probability: 0.3, fallback: partial}
  reviews:
    workers: 200
    time: exponential(mean=20ms)
clients:
  count: 1
  timeout: 20s
  workload: {loop: open, rate: 100/s}
network: {latency: 0s}
faults:
  - {kind: slow, service: reviews, factor: 50, at: 5s}
warm-up: 10s
duration: 70s

vary:
  reviews:
    cases:
      dead: {faults: [{kind: crash, service: reviews, at: 5s}]}
      slow: {}
      slow with timeout: {"services.shop.calls[reviews].timeout": 200ms}
      slow with bulkhead: {"services.shop.calls[reviews].limit": 4}
      slow with breaker: {"services.shop.calls[reviews].timeout": 200ms, "services.shop.calls[reviews].breaker": {probes: 3}}
seeds: 15
full: {seeds: 200}
metrics: [availability, degraded responses, "latency, 99th percentile", "shop: utilization"]
plot:
  - {name: availability, title: Pages that the shop serves, x: reviews, y: availability}
expect: # Erlang's loss formula, with the mean time for which a page holds a worker
  - {metric: availability, where: {reviews: dead}, value: "1 - mmc_loss(100, 0.01 + 0.3 * 0.001, 10, 0)", within: 0.05%}
  - {metric: availability, where: {reviews: slow}, value: "1 - mmc_loss(100, 0.01 + 0.3 * 1, 10, 0)"}
  - {metric: availability, where: {reviews: slow with timeout}, value: "1 - mmc_loss(100, 0.01 + 0.3 * (1 - exp(-0.2)), 10, 0)"}
  - {metric: availability, where: {reviews: slow with bulkhead}, at-least: "1 - mmc_loss(100, 0.01, 10 - 4, 0)"}
  - {metric: availability, where: {reviews: slow with breaker}, at-least: "1 - mmc_loss(100, 0.01 + 0.3 * (1 - exp(-0.2)), 10, 0)"}
