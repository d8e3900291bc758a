name: etcd-availability-model
about: How available is the built-in Raft with etcd's default timeouts?
protocol: raft
params: {election-min: 1s, election-max: 2s, heartbeat: 100ms, pre-vote: true, check-quorum: true}
nodes: 3
network: {latency: 1ms}
disk: {latency: 2ms}
duration: 150s
faults:
  - {kind: crash, up: exponential(mean=30s), down: exponential(mean=10s)}
availability: {}

seeds: 400 # the first of them give the same faults as in etcd.yaml
vary:
  setup:
    cases:
      3 servers: {}
      5 servers: {nodes: 5}
metrics: [availability_by_time, downtime_by_quorum, downtime_by_failover, downtime_by_restart]
