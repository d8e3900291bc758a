# Orders go through a queue to a ledger while instances crash or slow down and messages are lost. The hunt looks for a
# request that vanishes, a worker that idles while work is waiting, and an order that is booked twice or not at all.
name: services-hunt
about: Is every request accounted for, and every acknowledged order booked once, despite message loss and crashes?
services:
  web:
    instances: 2
    workers: 2
    time: exponential(mean=15ms)
    queue: {limit: 20, order: codel}
    health: {every: 500ms}
    calls:
      - {to: memo, on: reads, timeout: 100ms, breaker: {open: 500ms}, fallback: old}
      - {to: orders, on: writes, timeout: 100ms, retry: {policy: full-jitter, base: 10ms, attempts: 2}}
  memo: {cache: {ttl: 500ms, single-flight: true}, calls: [{to: ledger, timeout: 80ms}]}
  orders: {messages: {visibility: 300ms}, calls: [ledger]}
  ledger: {workers: 2, time: exponential(mean=5ms), store: true, effects: once}
duration: 10s
network: {latency: "uniform(1ms, 5ms)", loss: 0.02, duplicate: 0.02}
disk: {latency: "uniform(2ms, 20ms)", kept: 0.2}
clients: {count: 1, timeout: 500ms, propagate: true, workload: {loop: open, rate: 50/s}}
faults:
  - {kind: crash, up: exponential(mean=3s), down: exponential(mean=100ms)}
  - {kind: slow, service: web, factor: 8, up: exponential(mean=3s), down: exponential(mean=500ms)}
