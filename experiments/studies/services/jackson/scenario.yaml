name: jackson
about: Do five services that forward requests to each other, with feedback, behave like five independent queues?
services: # async: a worker is free as soon as it has forwarded a request
  front:
    async: true
    time: exponential(mean=5ms)
    calls:
      - one-of: [{to: search, probability: 0.6}, {to: cart, probability: 0.4}]
  search:
    async: true
    workers: 2
    time: exponential(mean=20ms)
    calls: [{to: db, probability: 0.5}]
  cart:
    async: true
    time: exponential(mean=10ms)
    calls:
      - one-of: [{to: db, probability: 0.5}, {to: payment, probability: 0.5}]
  payment:
    async: true
    workers: 3
    time: exponential(mean=80ms)
  db:
    async: true
    time: exponential(mean=12ms)
    calls: [{to: front, probability: 0.4}]
clients:
  count: 1
  timeout: 1m
  workload: {loop: open, rate: 60/s}
network: {latency: 0s}
warm-up: 5s
duration: 80s

vary:
  clients.workload.rate: [20/s, 40/s, 60/s, 80/s, 100/s]
seeds: 15
full: {seeds: 200}
metrics: ["latency, mean", "db: utilization"]
plot:
  - {name: latency, title: Latency through a network of five queues, x: clients.workload.rate, y: "latency, mean"}
expect: # 0.5 * 0.4 of the requests that leave front return to it, so a request visits it 1/(1 - 0.2) = 1.25 times
  - {metric: "front: queueing time", value: "1000 * mmc_wait(1.25 * rate, services.front.time, 1)"}
  - {metric: "search: queueing time", value: "1000 * mmc_wait(0.75 * rate, services.search.time, 2)"}
  - {metric: "cart: queueing time", value: "1000 * mmc_wait(0.5 * rate, services.cart.time, 1)"}
  - {metric: "payment: queueing time", value: "1000 * mmc_wait(0.25 * rate, services.payment.time, 3)"}
  - {metric: "db: queueing time", value: "1000 * mmc_wait(0.625 * rate, services.db.time, 1)"}
  - metric: latency, mean
    value: >-
      1000 * (1.25 * mmc_stay(1.25 * rate, services.front.time, 1)
      + 0.75 * mmc_stay(0.75 * rate, services.search.time, 2)
      + 0.5 * mmc_stay(0.5 * rate, services.cart.time, 1)
      + 0.25 * mmc_stay(0.25 * rate, services.payment.time, 3)
      + 0.625 * mmc_stay(0.625 * rate, services.db.time, 1))
