name: worker-pool
about: A pool loses workers in the middle of their tasks. What happens to those tasks?
services:
  tasks:
    messages: {delivery: at-least-once, visibility: 3s}
    calls: [worker]
  worker:
    instances: 10
    time: 1s
clients:
  count: 1
  timeout: 1s
  workload: {loop: open, rate: 5/s, operations: 500}
network: {latency: 0s}
faults:
  - {kind: crash, service: worker, up: exponential(mean=40s), down: constant(10s)}
duration: 180s

vary:
  delivery:
    cases:
      at most once: {services.tasks.messages: {delivery: at-most-once}}
      at least once: {}
  lifetime: # of a worker
    cases:
      10s: {"faults[0].up": exponential(mean=10s)}
      20s: {"faults[0].up": exponential(mean=20s)}
      40s: {"faults[0].up": exponential(mean=40s)}
      80s: {"faults[0].up": exponential(mean=80s)}
seeds: 30
full: {seeds: 200}
metrics: ["tasks: messages dropped", "tasks: redeliveries", "tasks: message age", "tasks: peak backlog"]
plot:
  - {name: lost, title: Tasks lost out of 500, x: lifetime, y: "tasks: messages dropped", by: delivery}
  - {name: age, title: Time until a task is done, x: lifetime, y: "tasks: message age", by: delivery}
expect: # a worker survives a task with probability exp(-time/lifetime)
  - {metric: "tasks: messages dropped", where: {delivery: at most once}, value: clients.workload.operations * (1 - exp(-services.worker.time/lifetime))}
  - {metric: "tasks: messages dropped", where: {delivery: at least once}, value: 0}
  - {metric: "tasks: redeliveries", where: {delivery: at least once}, value: clients.workload.operations * expm1(services.worker.time/lifetime)}
