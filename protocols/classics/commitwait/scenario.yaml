about: Hunt with clocks anywhere within the uncertainty, pauses, crashes of any node and an unreliable network
protocol: commit-wait
nodes: 4
duration: 10s
network: {latency: exponential(mean=1ms), loss: 0.02, duplicate: 0.03, reorder: {share: 0.05, by: "uniform(20ms, 200ms)"}}
clocks: {offset: "uniform(-7ms, 7ms)"}
faults:
  - {kind: pause, up: exponential(mean=1s), down: exponential(mean=100ms)}
  - {kind: crash, up: exponential(mean=2s), down: exponential(mean=30ms)}
budget: {f: 3, healed: 2s}
