about: Hunt with lost, duplicated and delayed tokens, and stations that pause while holding one
protocol: token-ring
nodes: 4
duration: 20s
network: {latency: exponential(mean=5ms), loss: 0.03, duplicate: 0.05, reorder: {share: 0.05, by: "uniform(50ms, 300ms)"}}
faults:
  - {kind: pause, up: exponential(mean=2s), down: exponential(mean=100ms)}
