name: retry-policies
about: A database is slow for five seconds. With which retry policies does the retry storm outlast its cause?
services:
  api:
    async: true
    calls:
      - to: db
        timeout: 500ms
        retry: {policy: fixed, base: 0s, attempts: 4}
  db: # serves 100 requests per second
    time: 10ms
clients:
  count: 1
  timeout: 5s
  workload: {loop: open, rate: 60/s}
network: {latency: 0s}
faults:
  - {kind: slow, service: db, factor: 10, at: 10s, for: 5s}
duration: 60s

vary:
  policy:
    cases:
      no retry: {"services.api.calls[db].retry": null}
      at once: {}
      back-off: {"services.api.calls[db].retry": {policy: exponential, base: 100ms, attempts: 4}}
      jitter: {"services.api.calls[db].retry": {policy: full-jitter, base: 100ms, attempts: 4}}
      budget: {"services.api.calls[db].retry.budget": {tokens: 10, ratio: 0.1}}
      breaker: {"services.api.calls[db].breaker": {open: 1s}}
seeds: 15
full: {seeds: 200}
metrics: [recovered, load amplification, time to recover, failed operations]
plot:
  - {name: lost, title: Requests that fail because of five slow seconds, x: policy, y: failed operations}
  - {name: amplification, title: Attempts per call, x: policy, y: load amplification}
expect:
  - metric: recovered # true if the database can serve the load that arrives while every attempt times out
    value: "clients.workload.rate * (policy in ['at once', 'back-off', 'jitter'] ? 4 : 1) < 1/services.db.time"
  - {metric: load amplification, where: {policy: no retry}, value: 1}
  - {metric: load amplification, where: {policy: at once}, value: 4, within: 5%}
  - {metric: load amplification, where: {policy: back-off}, value: 4, within: 5%}
  - {metric: load amplification, where: {policy: jitter}, value: 4, within: 5%}
  # Fluid model: the queue grows by 60 - 10 per second and shrinks by 100 - 60. Requests fail while it is above 50.
  - {metric: time to recover, where: {policy: no retry}, value: 5 * (60 - 10) / (100 - 60), within: 10%}
  - {metric: time to recover, where: {policy: budget}, value: (5 * (60 - 10) + 4) / (100 - 60), within: 10%}
  - {metric: failed operations, where: {policy: no retry}, value: 60 * (4.9 + (5 * (60 - 10) - 50) / (100 - 60))}
  - {metric: failed operations, where: {policy: budget}, value: 60 * (4.9 + (5 * (60 - 10) + 4 - 50) / (100 - 60))}
  - {metric: failed operations, where: {policy: at once}, value: 60 * (duration - 10.1 - 4 * 0.5)}
  - {metric: failed operations, where: {policy: back-off}, value: 60 * (duration - 10.1 - 4 * 0.5 - 1.4)}
  - {metric: failed operations, where: {policy: jitter}, value: 60 * (duration - 10.1 - 4 * 0.5 - 1.4/2)}
  - {metric: failed operations, where: {policy: breaker}, at-most: 60 * (5 + 1 + 0.5)}
