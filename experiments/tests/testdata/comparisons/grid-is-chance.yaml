protocol: kv
nodes: 1
duration: 200ms
processor: {receive: exponential(mean=1ms)}
clients: {count: 1, timeout: 1s, workload: {loop: closed}}
seeds: 3
metrics: [throughput]
vary: {clients.count: [1, 2, 3, 4, 6, 8, 12, 16], network.latency: [1ms, 2ms, 3ms, 5ms, 10ms, 20ms]}
