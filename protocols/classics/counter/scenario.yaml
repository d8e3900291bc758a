about: Hunt with updates on both sides of partitions, crashes, and lost, duplicated and delayed messages
protocol: crdt-counter
nodes: 4
duration: 2s
network: {latency: exponential(mean=15ms), loss: 0.1, duplicate: 0.05}
disk: {latency: "uniform(1ms, 5ms)", kept: 0.3}
faults:
  - {kind: partition, up: exponential(mean=200ms), down: exponential(mean=100ms)}
  - {kind: crash, up: exponential(mean=1s), down: exponential(mean=50ms)}
budget: {f: 3, healed: 600ms}
