name: half
protocol: raft
nodes: 3
duration: 400ms
network: {latency: "uniform(1ms, 9ms)"}
clients: {count: 1, timeout: 100ms, sticky: true, workload: {loop: open, rate: 500/s}}
checks: [progress]
seeds: 12
vary:
  network.loss: [0, 0.1]
measure: [operations, availability]
