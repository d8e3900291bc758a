# The scenario of the diagram in scenarios.md.
about: A partition isolates the Raft leader n0, and the other servers elect a new one
protocol: raft
params: {heartbeat: 250ms, election-min: 300ms, election-max: 900ms}
nodes: 5
duration: 2s
network: {latency: "uniform(50ms, 70ms)"}
faults:
  - {kind: partition, from: [0], to: [1, 2, 3, 4], at: 900ms}
trace: {level: messages, width: 900}
