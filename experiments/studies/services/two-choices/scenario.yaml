name: two-choices
about: How much does it help to pick the shorter of two queues among 100 servers, and what if the load information is stale?
services:
  server: # 1000 requests per second in total
    instances: 100
    time: exponential(mean=100ms)
    balancer: two-choices
clients:
  count: 1
  timeout: 1m
  workload: {loop: open, rate: 600/s}
network: {latency: 0s}
warm-up: 12s
duration: 24s

vary:
  balancer:
    cases:
      random: {services.server.balancer: random}
      two choices: {}
      two choices by old reports: {services.server.reports: 1s}
      least loaded by old reports: {services.server.balancer: least-loaded, services.server.reports: 1s}
  clients.workload.rate: [400/s, 600/s, 800/s]
seeds: 8
full: {seeds: 30, warm-up: 60s, duration: 200s}
metrics: ["latency, mean", "latency, 99th percentile"]
plot:
  - {name: latency, title: Latency with 100 servers that take 100 ms each, x: clients.workload.rate, y: "latency, mean", by: balancer, log: y}
expect: # the mean-field limit assumes infinitely many servers; 100 servers differ by a term of order 1/100
  - {metric: "latency, mean", where: {balancer: random}, value: "100 * choices_stay(rate/1000, 1)"}
  - {metric: "latency, mean", where: {balancer: two choices}, value: "100 * choices_stay(rate/1000, 2)", within: 1%}
