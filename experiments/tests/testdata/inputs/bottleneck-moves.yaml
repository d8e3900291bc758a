# Each of two nodes leads for half of the run, and is saturated while it leads.
protocol: raft
nodes: 3
duration: 6s
warm-up: 1s
network: {latency: 250us}
processor: {receive: 200us, send: 200us}
clients: {count: 12, timeout: 200ms, sticky: true, retry: {policy: fixed, base: 10ms}, tokens: true, workload: {mix: {put: 1}}}
faults: [{kind: crash, node: leader, at: 3500ms, for: 500ms}]
