# Three witnesses and three replicas with leases, under the faults of failover-hunt. Add --set params.standbys=1 for a
# named synchronous standby.
name: witness-hunt
about: Does a replicated view service keep one primary at a time under crashes, pauses and partitions?
protocol: primary-backup
params:
  ping: 20ms
  timeout: 100ms
  witnesses: 3
  lease: 400ms
  reads: local
  snapshot-every: 40
  snapshot-chunk: 256
nodes: 6
duration: 10s
network:
  latency: uniform(1ms, 5ms)
  loss: 0.03
  duplicate: 0.03
  reorder: {share: 0.03, by: "uniform(20ms, 200ms)"}
clocks:
  drift: uniform(-200ppm, 200ppm)
disk: {latency: "uniform(500us, 5ms)", kept: 0.3, torn: 0.3}
clients:
  count: 4
  timeout: 60ms
  deadline: 2s
  retry: {policy: full-jitter, base: 10ms, cap: 80ms}
  tokens: true
  sticky: true
  workload:
    think: exponential(mean=50ms)
    keys: {count: 3}
    mix: {get: 4, put: 4, append: 1, cas: 1}
faults:
  - {kind: crash, up: "exponential(mean=4s)", down: "exponential(mean=400ms)"}
  - {kind: pause, up: "exponential(mean=4s)", down: "uniform(50ms, 800ms)"}
  - {kind: partition, up: "exponential(mean=1500ms)", down: "uniform(200ms, 2s)", shapes: [halves, split, one, one-way, bridge]}
