# One client writes in a closed loop, and there is no processor.
protocol: raft
nodes: 3
duration: 2s
warm-up: 1s
network: {latency: 150us}
disk: {latency: 600us}
clients: {count: 1, timeout: 1s, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {mix: {put: 1}}}
seeds: 3
vary: {protocol: [raft, etcdraft]}
metrics: [throughput, latency_mean]
