# Five servers under every fault that Raft must tolerate: lost, duplicated and delayed messages, crashes that keep only
# what was on disk, partitions of every shape, and clock drift. The hunt looks for a violation of any property.
name: raft-hunt
about: Does Raft keep its guarantees under loss, duplication, delayed messages, crashes and partitions?
protocol: raft
nodes: 5
duration: 30s
network:
  latency: uniform(1ms, 5ms)
  loss: 0.05
  duplicate: 0.05
  reorder: {share: 0.05, by: "uniform(20ms, 420ms)"}
clocks:
  drift: uniform(-100ppm, 100ppm)
disk: {latency: "uniform(200us, 3ms)", kept: 0.3, torn: 0.2}
clients:
  count: 5
  timeout: 150ms
  deadline: 5s
  retry: {policy: full-jitter, base: 5ms, cap: 500ms}
  tokens: true
  sticky: true
  workload:
    think: exponential(mean=50ms)
    keys: {count: 5}
    mix: {get: 4, put: 4, append: 1, cas: 1}
faults:
  - {kind: crash, up: "exponential(mean=8s)", down: "exponential(mean=1s)"}
  - {kind: partition, up: "exponential(mean=3s)", down: "exponential(mean=1500ms)", shapes: [halves, split, one, one-way, bridge]}
