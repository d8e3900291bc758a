about: Hunt with holders that pause past their leases, crashes of any node, clock drift and an unreliable network
protocol: lease-lock
nodes: 5
duration: 15s
network: {latency: exponential(mean=5ms), loss: 0.02, duplicate: 0.03, reorder: {share: 0.05, by: "uniform(20ms, 200ms)"}}
clocks: {drift: "uniform(-10000ppm, 10000ppm)"}
disk: {latency: "uniform(1ms, 3ms)", kept: 0.3}
faults:
  - {kind: pause, up: exponential(mean=1s), down: exponential(mean=100ms)}
  - {kind: crash, up: exponential(mean=2s), down: exponential(mean=30ms)}
budget: {f: 4, healed: 2s}
