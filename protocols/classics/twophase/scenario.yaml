about: Hunt with crashes, restarts, message loss, duplication and partitions, followed by a period without faults
protocol: two-phase-commit
nodes: 4
duration: 3s
network: {latency: exponential(mean=4ms), loss: 0.05, duplicate: 0.05}
disk: {latency: "uniform(1ms, 20ms)", kept: 0.3}
faults:
  - {kind: crash, up: exponential(mean=150ms), down: exponential(mean=50ms)}
  - {kind: partition, up: exponential(mean=150ms), down: exponential(mean=80ms)}
budget: {f: 3, healed: 300ms}
