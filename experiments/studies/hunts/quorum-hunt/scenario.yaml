# Five servers with quorum reads and writes, under loss, duplication, delayed messages, crashes, partitions and wall
# clock steps. The hunt looks for a broken guarantee to a client. The protocol is quorum; for ABD, use --set
# protocol=abd and set its parameters the same way.
name: quorum-hunt
about: Do quorum stores keep acknowledged writes under loss, duplication, delayed messages, crashes and partitions?
protocol: quorum
params:
  timeout: 200ms
nodes: 5
duration: 30s
network:
  latency: uniform(1ms, 5ms)
  loss: 0.05
  duplicate: 0.05
  reorder: {share: 0.05, by: "uniform(20ms, 420ms)"}
clocks:
  offset: uniform(0ms, 50ms)
  drift: uniform(-100ppm, 100ppm)
disk: {latency: "uniform(1ms, 5ms)", kept: 0.3, torn: 0.3}
clients:
  count: 5
  timeout: 300ms
  workload:
    think: exponential(mean=50ms)
    keys: {count: 3}
    mix: {get: 1, put: 1}
faults:
  - {kind: crash, up: "exponential(mean=3s)", down: "exponential(mean=300ms)"}
  - {kind: partition, up: "exponential(mean=2s)", down: "exponential(mean=500ms)", shapes: [halves, split, one, one-way, bridge]}
  - {kind: wall-step, up: "exponential(mean=3s)", by: "uniform(-100ms, 100ms)"}
