protocol: raft
nodes: 3
duration: 3s
warm-up: 1s
network: {latency: 250us}
processor: {receive: 200us, send: 200us}
clients: {count: 4, timeout: 1s, sticky: true, retry: {policy: fixed, base: 20ms}, workload: {loop: open, rate: 50/s, mix: {put: 1}}}
seeds: 5
vary: {clients.workload.rate: [50/s, 100/s, 200/s, 300/s, 500/s, 700/s]}
metrics: [throughput, latency_mean, latency_p50, latency_p99, bottleneck_utilization]
plot: [{x-metric: throughput, y: latency_p99}]
