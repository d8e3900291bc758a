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
  trace: |
    time,rps
    00:00,0.6
    01:00,0.5
    02:00,0.4
    03:00,0.4
    04:00,0.4
    05:00,0.4
    06:00,0.5
    07:00,0.7
    08:00,1.0
    09:00,1.3
    10:00,1.5
    11:00,1.6
    12:00,1.6
    13:00,1.5
    14:00,1.5
    15:00,1.4
    16:00,1.3
    17:00,1.2
    18:00,1.2
    19:00,1.3
    20:00,1.2
    21:00,1.0
    22:00,0.8
    23:00,0.7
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
