protocol: primary-backup
params: {replication: async}
nodes: 3
duration: 30s
network: {latency: 5ms}
disk: {latency: 1ms}
clients: {count: 1, timeout: 200ms, sticky: true, retry: {policy: fixed, base: 10ms}, tokens: true, workload: {think: 50ms, mix: {put: 1}}}
faults: [{kind: crash, nodes: [1, 2], up: exponential(mean=2m), down: 5s}]
availability: {}
seeds: 60
vary: {params.timeout: [200ms, 1s]}
metrics: [availability_by_time, takeover, downtime, writes_lost, latency_mean]
