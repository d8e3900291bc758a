name: transit-tracker
about: Buses report their positions. How do failing notifications affect the age of the reports and the store?
services:
  ingestion:
    instances: 2
    workers: 8
    time: 2ms
    calls: [positions]
  positions:
    messages: {delivery: at-least-once, visibility: 2s, deliveries: 3}
    calls: [processor]
  processor:
    instances: 3
    workers: 8
    time: 10ms
    calls: [store, notification]
  store:
    store: true
    effects: counted
    workers: 8
    time: 5ms
  notification:
    workers: 16
    time: 20ms
    errors: 0.2
clients: # the buses
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 50/s, operations: 1000, mix: {put: 1}, keys: {count: 200}}
network: {latency: 0s}
duration: 32s

vary:
  services.store.effects: [counted, once]
  services.notification.errors: [0.1, 0.2, 0.3, 0.4]
seeds: 15
full: {seeds: 200}
metrics: [availability, "positions: message age", "positions: dead letters", "store: duplicate side effects"]
plot:
  - {name: repeats, title: Positions that are stored more than once, x: services.notification.errors, y: "store: duplicate side effects", by: services.store.effects}
  - {name: age, title: Time from a report to its notification, x: services.notification.errors, y: "positions: message age", where: {services.store.effects: once}}
expect:
  - {metric: availability, value: 1}
  - {metric: "positions: dead letters", value: clients.workload.operations * errors^3}
  - {metric: "positions: message age", value: 10 + 5 + 20 + 2000 * (errors + 2 * errors^2) / (1 + errors + errors^2)}
  - {metric: "store: duplicate side effects", value: "effects == 'once' ? 0 : clients.workload.operations * (errors + errors^2)"}
