protocol: quorum
nodes: 3
duration: 1s
warm-up: 200ms
network: {latency: 250us}
processor: {receive: 200us, send: 200us}
clients: {count: 100, timeout: 1s, workload: {mix: {put: 1}, keys: {count: 1000}}}
seeds: 3
vary: {nodes: [3, 6, 12]}
metrics: [throughput, latency_mean, bottleneck_utilization]
