about: Hunt with three proposers under crashes, restarts, message loss, duplication and partitions, followed by a period without faults
protocol: paxos
params: {proposers: 3}
nodes: 5
duration: 6s
network: {latency: exponential(mean=10ms), loss: 0.1, duplicate: 0.05}
disk: {latency: "uniform(100us, 4ms)", kept: 0.3}
faults:
  - {kind: crash, up: exponential(mean=400ms), down: exponential(mean=40ms)}
  - {kind: partition, up: exponential(mean=200ms), down: exponential(mean=100ms)}
budget: {f: 4, healed: 600ms}
