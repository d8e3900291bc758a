about: "Two-phase commit blocks: the coordinator crashes after every participant has voted yes, and none can decide until it restarts"
protocol: two-phase-commit
params: {timeout: 30ms}
nodes: 3
network: {latency: 10ms}
faults: [{kind: crash, node: 0, at: 15ms, for: 80ms}]
trace: {width: 1100, level: messages}
