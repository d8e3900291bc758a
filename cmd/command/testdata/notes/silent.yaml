# No client gets a response.
protocol: kv
nodes: 1
duration: 2s
clients: {count: 1, timeout: 100ms, workload: {loop: closed}}
faults: [{kind: stop, node: 0, at: 0s}]
