name: cache-hits
about: How does a cache's hit ratio depend on the skew of key popularity?
services:
  cache:
    cache: {size: 100}
    calls: [db]
  db:
    workers: 4
    time: 100us
clients:
  count: 1
  timeout: 1s
  workload:
    loop: open
    rate: 200/s
    mix: {get: 1}
    keys: {distribution: zipf, count: 1000, exponent: 0.8}
network: {latency: 0s}
warm-up: 10s
duration: 40s

vary:
  keeps:
    cases:
      the last 100 keys: {}
      each key for 3 s: {services.cache.cache: {ttl: 3s}}
  clients.workload.keys.exponent: [0, 0.4, 0.8, 1.2, 1.6]
seeds: 15
full: {seeds: 100}
metrics: ["cache: hit ratio", "db: arrivals"]
plot:
  - {name: hits, title: Hit ratio for 1000 keys by Zipf exponent, x: clients.workload.keys.exponent, y: "cache: hit ratio", by: keeps}
expect:
  - {metric: "cache: hit ratio", where: {keeps: the last 100 keys}, value: "lru_hits(clients.workload.keys.count, exponent, services.cache.cache.size)"}
  - {metric: "cache: hit ratio", where: {keeps: each key for 3 s}, value: "ttl_hits(clients.workload.keys.count, exponent, clients.workload.rate, 3)"}
