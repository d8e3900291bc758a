name: queues
about: Waiting time, loss and 99th percentile of M/M/1, M/M/c, M/M/1/K and M/G/1 queues, compared with their formulas
services:
  server:
    workers: 1
    time: exponential(mean=10ms)
clients:
  count: 1
  timeout: 1m
  workload: {loop: open, rate: 60/s}
network: {latency: 0s}
warm-up: 5s
duration: 150s

vary:
  model: # each serves 100 requests per second
    cases:
      M/M/1: {}
      M/M/4: {services.server.workers: 4, services.server.time: exponential(mean=40ms)}
      M/M/1/5: {services.server.queue: 4}
      M/G/1: {services.server.time: "uniform(5ms, 15ms)"}
  clients.workload.rate: [20/s, 40/s, 60/s, 80/s]
seeds: 15
full: {seeds: 30, duration: 2000s}
metrics: ["server: queueing time", error rate, "server: latency, 99th percentile"]
plot:
  - {name: waiting, title: Waiting time at a capacity of 100 requests per second, x: clients.workload.rate, y: "server: queueing time", by: model}
  - {name: tail, title: 99th percentile of the time in the system, x: clients.workload.rate, y: "server: latency, 99th percentile", by: model}
expect:
  - {metric: "server: queueing time", where: {model: M/M/1}, value: "1000 * mmc_wait(rate, services.server.time, 1)"}
  - {metric: "server: queueing time", where: {model: M/M/4}, value: "1000 * mmc_wait(rate, services.server.time, 4)"}
  - {metric: "server: queueing time", where: {model: M/M/1/5}, value: "1000 * mmc_wait(rate, services.server.time, 1, 4)"}
  - {metric: "server: queueing time", where: {model: M/G/1}, value: "1000 * mg1_wait(rate, services.server.time)"}
  - {metric: error rate, where: {model: M/M/1/5}, value: "mmc_loss(rate, services.server.time, 1, 4)"}
  - {metric: "server: latency, 99th percentile", where: {model: M/M/1}, value: "1000 * mmc_quantile(0.99, rate, services.server.time, 1)"}
  - {metric: "server: latency, 99th percentile", where: {model: M/M/4}, value: "1000 * mmc_quantile(0.99, rate, services.server.time, 4)"}
  - {metric: "server: latency, 99th percentile", where: {model: M/M/1/5}, value: "1000 * mmc_quantile(0.99, rate, services.server.time, 1, 4)"}
  - {metric: "server: latency, 99th percentile", where: {model: M/G/1}, value: "1000 * mg1_quantile(0.99, rate, services.server.time)"}
