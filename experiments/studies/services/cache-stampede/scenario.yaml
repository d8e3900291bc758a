name: cache-stampede
about: A hot key expires. How many requests reach the database, with and without single flight?
services:
  cache:
    cache: {ttl: 1s, single-flight: false}
    calls: [db]
  db:
    workers: 100
    time: 200ms
clients:
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 100/s, mix: {get: 1}, keys: {count: 1}}
network: {latency: 0s}
duration: 60s

vary:
  misses:
    cases:
      each by itself: {}
      single flight: {services.cache.cache.single-flight: true}
  clients.workload.rate: [10/s, 50/s, 100/s, 200/s]
seeds: 15
full: {seeds: 100, duration: 600s}
metrics: ["db: arrivals", "cache: hit ratio", "latency, mean"]
plot:
  - {name: load, title: Database load caused by one key, x: clients.workload.rate, y: "db: arrivals", by: misses}
expect: # queries per cycle divided by the cycle's length; the end of the run truncates the last of 40 to 50 cycles
  - {metric: "db: arrivals", where: {misses: each by itself}, value: (1 + 0.2*rate) / (1 + 2*0.2 + exp(-0.2*rate)/rate), within: 2.5%}
  - {metric: "db: arrivals", where: {misses: single flight}, value: 1 / (1 + 0.2 + 1/rate), within: 2.5%}
