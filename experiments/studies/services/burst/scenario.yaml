name: burst
about: How deep must a queue be to absorb a burst, and how old do its messages get?
services:
  api:
    workers: 16
    time: 1ms
    calls: [inbox]
  inbox:
    messages: {limit: 2000}
    calls: [worker]
  worker: # 100 messages per second in total
    instances: 2
    time: 20ms
clients:
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 50/s}
  surges:
    - {at: 5s, for: 5s, factor: 4}
network: {latency: 0s}
duration: 35s

vary:
  services.inbox.messages.limit: [100, 2000]
  clients.surges[0].factor: [3, 4, 5, 6]
seeds: 15
full: {seeds: 200}
metrics: ["inbox: peak backlog", failed operations, "inbox: message age, 99th percentile", "latency, 99th percentile"]
plot:
  - {name: backlog, title: Peak backlog after a five-second burst, x: "clients.surges[0].factor", y: "inbox: peak backlog", by: services.inbox.messages.limit}
  - {name: refused, title: Messages rejected by a full queue, x: "clients.surges[0].factor", y: failed operations, by: services.inbox.messages.limit}
expect: # fluid model: for 5 s, arrivals beyond 100 per second are queued or rejected
  - {metric: "inbox: peak backlog", value: "min(limit, 5 * (factor * clients.workload.rate - 100))", within: 2%}
  - {metric: failed operations, value: "max(0, 5 * (factor * clients.workload.rate - 100) - limit)", within: 2%}
