# Failures from a log, replayed to the nanosecond. The service needs three of its five nodes, and its availability must
# match the log exactly.
name: trace-replay
study: trace-replay
about: Does a service's simulated availability match the log of its nodes' failures?
protocol: raft
nodes: 5
duration: 1m
network:
  latency: uniform(1ms, 4ms)
faults:
  - {kind: crash, trace: nodes.csv}
availability: {works: "kofn(3, n0, n1, n2, n3, n4)"}
trace: {level: faults}
