name: training-job
about: How often should a training job write checkpoints when a scheduler preempts its workers, and what does one straggler cost?
services:
  training:
    job: {steps: 120, every: 10, checkpoint: storage, restart: 30s}
    calls:
      - data
      - {to: gpu, each: true} # a step ends when its slowest worker finishes
  data: {time: 1s}
  gpu: {instances: 4, time: 10s, pre-empt: true}
  storage: {time: 20s}
  scheduler: # occasionally preempts all workers
    own: exponential(mean=10m)
    calls:
      - {to: gpu, each: true, urgent: true}
clients: # one job at a time
  count: 1
  timeout: 24h
  workload: {operations: 10}
network: {latency: 0s}
faults: # the straggler
  - {kind: slow, service: gpu, instance: 0, factor: 1.5, at: 0s}
duration: 15h

vary:
  faults[0].factor: [1, 1.5]
  services.training.job.every: [2, 5, 10, 20, 40]
seeds: 15
full: {seeds: 200}
metrics: ["latency, mean", "training: restarts", "training: steps rolled back"]
plot:
  - {name: completion, title: Job completion time by steps between checkpoints, x: services.training.job.every, y: "latency, mean", by: "faults[0].factor"}
expect: # a step avoids preemption with probability exp(-10 s * factor / 600 s), and a checkpoint needs job.every such steps in a row
  - metric: "training: restarts"
    value: clients.workload.operations * 120/every * expm1(every * factor/60)
  - metric: latency, mean
    value: 1000 * 120/every * (20 + expm1(every * factor/60) * (600 + 30 + 1/(1 - exp(-factor/60))))
    within: 1%
