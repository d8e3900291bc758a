name: map-reduce
about: One task in fifty takes ten times as long. How much time does speculative execution save, and what does it cost?
services:
  master:
    calls:
      - {to: mapper, times: 50, hedge: 12s} # a task that is not done by then gets a copy on another machine
      - {to: reducer, each: true}
  mapper:
    instances: 25
    workers: 8
    time: "mixture(0.98: constant(10s), 0.02: constant(100s))"
  reducer:
    instances: 4
    time: 5s
clients: # one job at a time
  count: 1
  timeout: 10m
  workload: {operations: 100}
network: {latency: 0s}
duration: 3h

vary:
  copies:
    cases:
      none: {"services.master.calls[mapper].hedge": null}
      speculative: {}
  services.master.calls[mapper].times: [5, 20, 50, 100]
seeds: 15
full: {seeds: 200}
metrics: ["latency, mean", "mapper: wasted work"]
plot:
  - {name: completion, title: Job completion time by number of tasks, x: "services.master.calls[mapper].times", y: "latency, mean", by: copies}
expect: # the last task ends after 10 s with no straggler, after 22 s if copies rescue the stragglers, and otherwise after 100 s
  - {metric: "latency, mean", where: {copies: none}, value: 1000 * (5 + 10 + 90 * (1 - 0.98^times))}
  - {metric: "latency, mean", where: {copies: speculative}, value: 1000 * (5 + 10 + 12 * (1 - 0.98^times) + 78 * (1 - (1 - 0.02^2)^times))}
  - {metric: "mapper: wasted work", where: {copies: speculative}, value: 0.02/1.02}
