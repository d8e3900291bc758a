about: "Two-phase commit: all sites vote yes and n0 commits; n2 misses the decision, finds its yes vote in its log, and asks for the outcome"
protocol: two-phase-commit
nodes: 3
network: {latency: 10ms}
faults: [{kind: crash, node: 2, at: 24ms, for: 16ms}]
trace: {width: 1100, level: messages}
