about: Hunt with delayed and duplicated messages, and processes that crash between two sends
protocol: fifo-broadcast
nodes: 4
duration: 3s
network: {latency: exponential(mean=10ms), duplicate: 0.05, reorder: {share: 0.2, by: "uniform(10ms, 80ms)"}}
faults:
  - {kind: crash, up: exponential(mean=300ms), down: 1h, effect: 3}
budget: {f: 2} # two are left to compare
