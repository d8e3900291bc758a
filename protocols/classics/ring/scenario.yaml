about: Hunt with delayed and duplicated messages, and processes that pause
protocol: ring-election
nodes: 6
duration: 10s
network: {latency: exponential(mean=10ms), duplicate: 0.05}
faults:
  - {kind: pause, up: exponential(mean=300ms), down: exponential(mean=30ms)}
