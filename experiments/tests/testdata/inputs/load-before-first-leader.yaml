# The cluster can sustain this load, but not the retries that pile up before its first election.
protocol: raft
nodes: 3
duration: 3s
warm-up: 1s
network: {latency: 250us}
processor: {receive: 200us, send: 200us}
clients: {count: 4, timeout: 1s, sticky: true, retry: {policy: fixed, base: 20ms}, workload: {loop: open, rate: 500/s, mix: {put: 1}}}
seeds: 10
metrics: [throughput, latency_p50, terms]
