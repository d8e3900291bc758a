protocol: kv
nodes: 1
duration: 5s
network: {latency: exponential(mean=5ms)}
clients: {count: 1, timeout: 1s, workload: {mix: {get: 1}}}
checks: []
seeds: 5
metrics: [latency_mean, latency_p50, latency_p99]
