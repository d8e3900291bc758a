about: Hunt with up to three of four servers failing, in any order, while clients retry
protocol: chain-replication
nodes: 5
duration: 2s
network: {latency: "uniform(1ms, 15ms)", fifo: true}
clients:
  count: 4
  timeout: 80ms
  retry: {policy: fixed, base: 5ms}
  tokens: true
  workload: {think: exponential(mean=20ms), keys: {count: 1}, mix: {get: 4, put: 2, append: 1, cas: 1}}
faults:
  - {kind: crash, nodes: [0, 1, 2, 3], up: exponential(mean=1500ms), down: 1h, effect: 2}
budget: {f: 3}
