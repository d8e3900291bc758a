name: three-tier
about: What do the users of a web application see when its database is slow, and does a longer queue help?
services:
  web:
    instances: 2
    workers: 50
    time: 2ms
    calls: [app]
  app: # a worker stays busy while it waits for the database
    instances: 3
    workers: 20
    time: 5ms
    calls: [db]
  db:
    workers: 4
    time: exponential(mean=10ms)
    queue: 28
clients:
  count: 1
  timeout: 2s
  workload: {loop: open, rate: 100/s}
network: {latency: 0s}
faults:
  - {kind: slow, service: db, factor: 5, at: 5s}
warm-up: 10s
duration: 30s

vary:
  services.db.queue: [4, 28]
  faults[0].factor: [2, 3, 4, 5, 8]
seeds: 15
full: {seeds: 200}
metrics: [availability, "latency, mean", "db: utilization", "app: utilization"]
plot:
  - {name: latency, title: User latency as the database slows down, x: "faults[0].factor", y: "latency, mean", by: services.db.queue}
  - {name: availability, title: Availability as the database slows down, x: "faults[0].factor", y: availability, by: services.db.queue}
expect: # the database is M/M/4 with a bounded queue
  - metric: availability
    value: 1 - mmc_loss(clients.workload.rate, factor * 0.01, 4, queue)
    within: 0.2% # allows for losses that are too rare to observe
  - metric: latency, mean
    value: 2 + 5 + 1000 * (1 - mmc_loss(clients.workload.rate, factor * 0.01, 4, queue)) * mmc_stay(clients.workload.rate, factor * 0.01, 4, queue)
