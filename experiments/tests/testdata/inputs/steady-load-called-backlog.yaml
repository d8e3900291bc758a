# About 280 operations are in flight in the steady state, which begins after a quiet start.
protocol: raft
nodes: 3
duration: 3s
warm-up: 1s
network: {latency: 250us}
processor: {receive: 200us, send: 200us}
clients: {count: 4, timeout: 1s, sticky: true, retry: {policy: fixed, base: 20ms}, trace: "time,rps\n0,10\n0.6,2000\n", workload: {mix: {put: 1}}}
seeds: 3
vary: {duration: [3s, 4s]}
metrics: [availability, latency_p50, latency_max]
