# One server with a durable log crashes while requests are lost, duplicated and delayed. The hunt looks for an operation
# that takes effect twice or not at all.
name: kv-hunt
about: Does every acknowledged operation take effect exactly once, despite message loss and crashes?
protocol: kv
params:
  snapshot: 20
nodes: 1
duration: 30s
network:
  latency: uniform(1ms, 5ms)
  loss: 0.05
  duplicate: 0.05
  reorder: {share: 0.05, by: "uniform(20ms, 420ms)"}
disk: {latency: "uniform(2ms, 20ms)", kept: 0.2, torn: 0.2}
clocks:
  drift: uniform(-100ppm, 100ppm)
clients:
  count: 6
  timeout: 60ms
  deadline: 3s
  retry: {policy: full-jitter, base: 5ms, cap: 500ms}
  tokens: true
  workload:
    think: exponential(mean=30ms)
    keys: {count: 3}
    mix: {get: 4, put: 2, append: 2, cas: 2}
faults:
  - {kind: crash, node: 0, up: "exponential(mean=700ms)", down: "exponential(mean=100ms)"}
