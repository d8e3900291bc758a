# The same election in two implementations: the built-in Raft and etcd's, whose timeouts are whole ticks between the
# minimum and twice the minimum.
name: etcd-elections
study: etcd-elections
about: Does etcd's Raft elect a leader as quickly as the built-in one?
protocol: raft
params: {election-min: 300ms, election-max: 600ms, heartbeat: 100ms}
nodes: 5
duration: 10m
until: a leader is elected
checks: [election safety, one vote per term, trace integrity] # nothing else can happen before there is a leader
network:
  latency: uniform(30ms, 40ms)

seeds: 200
vary:
  implementation:
    cases:
      ours: {}
      etcd: {protocol: etcdraft, params: {election-min: 300ms, heartbeat: 100ms, tick: 2ms}}
  servers:
    cases:
      all up: {}
      one down: {faults: [{kind: crash, node: 4, at: 0s}]}
metrics: [time until a leader is elected, split votes in the first round, elections won by the fastest clock]
baseline: {implementation: ours}
plot:
  - {name: elections, title: How long an election takes, y: time until a leader is elected, kind: cdf, by: implementation}
full: {seeds: 10000}
