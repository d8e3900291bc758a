name: small
protocol: kv
nodes: 1
duration: 400ms
network: {latency: "uniform(1ms, 5ms)", loss: 0.05}
clients: {count: 2, timeout: 60ms, deadline: 1s, retry: {policy: fixed, base: 20ms}, tokens: true, workload: {think: 40ms, keys: {count: 2}}}
faults:
  - {kind: crash, node: 0, at: 200ms, for: 50ms}
seeds: 3
vary:
  network.loss: [0, 0.1]
measure: [operations, "latency, 99th percentile"]
plot:
  - {y: operations, x: network.loss, kind: points}
