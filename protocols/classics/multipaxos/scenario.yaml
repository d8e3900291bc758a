about: Hunt with leader changes, message loss, duplication and partitions, followed by a period without faults
protocol: multi-paxos
params: {sources: 3, commands: 4, alpha: 8}
nodes: 5
duration: 5s
until: all nodes learn all commands
network: {latency: exponential(mean=10ms), loss: 0.05, duplicate: 0.05}
disk: {latency: "uniform(100us, 4ms)", kept: 0.3}
faults:
  - {kind: omit-send, p: 0.7, every: 200ms, for: 150ms}
  - {kind: crash, up: exponential(mean=300ms), down: exponential(mean=80ms)}
  - {kind: partition, up: exponential(mean=200ms), down: exponential(mean=200ms)}
budget: {f: 4, healed: 500ms}
