name: daily-load
about: Over a day with crashes, what do health checks and autoscaling cost in instances, and what do they buy in availability and latency?
services:
  render: # renders a report in 10 s on average
    instances: 5
    workers: 2
    time: uniform(5s, 15s)
    health: {every: 30s, out: 2, in: 2}
    scale: {min: 2, max: 18, metric: cpu, target: 0.7, every: 1m, warm-up: 2m}
clients: # the load balancer, which uses round robin and does not retry
  workload: {loop: open, rate: 1/s}
  surges: [{at: 0h, for: 1h, factor: 0.6}, {at: 1h, for: 1h, factor: 0.5}, {at: 2h, for: 1h, factor: 0.4}, {at: 3h, for: 1h, factor: 0.4}, {at: 4h, for: 1h, factor: 0.4}, {at: 5h, for: 1h, factor: 0.4}, {at: 6h, for: 1h, factor: 0.5}, {at: 7h, for: 1h, factor: 0.7}, {at: 8h, for: 1h, factor: 1.0}, {at: 9h, for: 1h, factor: 1.3}, {at: 10h, for: 1h, factor: 1.5}, {at: 11h, for: 1h, factor: 1.6}, {at: 12h, for: 1h, factor: 1.6}, {at: 13h, for: 1h, factor: 1.5}, {at: 14h, for: 1h, factor: 1.5}, {at: 15h, for: 1h, factor: 1.4}, {at: 16h, for: 1h, factor: 1.3}, {at: 17h, for: 1h, factor: 1.2}, {at: 18h, for: 1h, factor: 1.2}, {at: 19h, for: 1h, factor: 1.3}, {at: 20h, for: 1h, factor: 1.2}, {at: 21h, for: 1h, factor: 1.0}, {at: 22h, for: 1h, factor: 0.8}, {at: 23h, for: 1h, factor: 0.7}]
faults:
  - {kind: crash, service: render, up: exponential(mean=4h), down: 10m}
duration: 24h

vary:
  scaling:
    cases:
      sized for the peak: {services.render.instances: 12, services.render.scale.min: 12, services.render.scale.max: 12}
      target tracking: {}
      HPA without damping: {services.render.scale.policy: kubernetes, services.render.scale.tolerance: 0%, services.render.scale.window: 0s}
      HPA with tolerance: {services.render.scale.policy: kubernetes, services.render.scale.window: 0s}
      HPA with tolerance and window: {services.render.scale.policy: kubernetes}
  checks:
    cases:
      no health checks: {services.render.health: null}
      health checks: {}
seeds: 4
full: {seeds: 40}
metrics: [error rate, "latency, 99th percentile", "render: instances", "render: scaling changes"]
plot:
  - {name: errors, title: Failed requests over a day with crashes, x: scaling, y: error rate, by: checks}
  - {name: instances, title: Mean number of instances in service, x: scaling, y: "render: instances", by: checks}
  - {name: latency, title: Tail latency over the day, x: scaling, y: "latency, 99th percentile", by: checks}
expect: # in seconds, an instance is up for 14400 and down for 600, a request takes 10, and 1.5 checks take 45
  - {metric: error rate, where: {scaling: sized for the peak, checks: no health checks}, value: (600 + 10) / (14400 + 600)}
  - {metric: error rate, where: {scaling: sized for the peak, checks: health checks}, value: (45 + 10) / 14400}
  - {metric: "render: instances", where: {scaling: sized for the peak, checks: no health checks}, value: 12 * 14400 / (14400 + 600)}
  - {metric: "render: instances", where: {scaling: sized for the peak, checks: health checks}, value: 12 * (14400 - 45) / (14400 + 600)}
  # The mean load is 1/s. Rounding up and the delays of the autoscaler each shift the size by up to half an instance.
  - {metric: "render: instances", where: {scaling: target tracking}, value: 1 * 10 / (2 * 0.7), within: 7%}
