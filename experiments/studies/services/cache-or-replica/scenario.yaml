name: cache-or-replica
about: A cache and a replica both take reads off a database. How much load does each remove, and how many reads are stale?
services:
  app:
    async: true
    calls:
      - {to: copy, on: reads}
      - {to: db, on: writes}
  copy:
    cache: {ttl: 1s}
    calls: [db]
  db:
    store: true
    workers: 4
    time: 100us
clients: # 9 reads and 1 write per second for each key
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 100/s, mix: {get: 9, put: 1}, keys: {count: 10}}
network: {latency: 0s}
warm-up: 10s
duration: 70s

vary:
  copy:
    cases:
      cache: {}
      cache with invalidation: {services.copy.cache.invalidate: true, services.app.calls: [copy]}
      replica 100 ms behind: {services.copy: {replica: {of: db, lag: 100ms}}}
      replica 1 s behind: {services.copy: {replica: {of: db, lag: 1s}}}
seeds: 15
full: {seeds: 200}
metrics: [stale reads, "db: arrivals"]
plot:
  - {name: stale, title: Reads that miss a write, x: copy, y: stale reads}
  - {name: load, title: Database load out of 100 requests per second, x: copy, y: "db: arrivals"}
expect: # a copy that is t seconds old is stale with probability 1 - exp(-t)
  - {metric: stale reads, where: {copy: cache}, value: 9 * exp(-1) / (1 + 9)}
  - {metric: stale reads, where: {copy: cache with invalidation}, value: 0}
  - {metric: stale reads, where: {copy: replica 100 ms behind}, value: 1 - exp(-0.1)}
  - {metric: stale reads, where: {copy: replica 1 s behind}, value: 1 - exp(-1)}
  - {metric: "db: arrivals", where: {copy: cache}, value: 10 + 90 / (1 + 9)}
  - {metric: "db: arrivals", where: {copy: cache with invalidation}, value: 10 + 90 / (1 + 9 * (1 - exp(-1)))}
  - {metric: "db: arrivals", where: {copy: replica 100 ms behind}, value: 10}
  - {metric: "db: arrivals", where: {copy: replica 1 s behind}, value: 10}
