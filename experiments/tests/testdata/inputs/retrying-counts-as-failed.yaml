# Clients retry forever on a lossy network, so no operation fails. A few are in a retry when the run ends.
protocol: raft
nodes: 3
duration: 20s
warm-up: 1s
network: {latency: 5ms, loss: 10%}
clients: {count: 3, timeout: 200ms, sticky: true, retry: {policy: fixed, base: 10ms}, tokens: true, workload: {think: 20ms}}
seeds: 20
vary: {duration: [5s, 20s, 80s]}
metrics: [availability, operations_failed, operations_unknown, latency_mean]
