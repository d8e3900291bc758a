# Writes are not batched, so only disk.sync can limit the throughput.
protocol: raft
params: {max-batch: 1, window: 1000}
nodes: 3
duration: 1s
warm-up: 500ms
network: {latency: 200us}
disk: {latency: 4ms}
processor: {receive: 0s}
clients: {count: 1, timeout: 1s, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {mix: {put: 1}}}
seeds: 3
vary: {clients.count: [1, 10, 50]}
metrics: [throughput, latency_p50]
