# Sources: server/etcdmain/help.go, server/etcdserver/bootstrap.go and server/etcdserver/raft.go in
# https://github.com/etcd-io/etcd
#
# Left out: watches, the leases of keys, and forwarding by followers, which costs the same if the member is on
# the way. etcd has no preferred leader, so use --leader only if an operator moves it. Add disk.latency for
# the time of a sync.
about: etcd 3.5 or later, with three members and its default timers
caveat: This is a model of how etcd replicates. Its failovers have been compared with real servers.
protocol: etcdraft
nodes: 3
network: lan
params:
  election-timeout: 1s # --election-timeout
  heartbeat: 100ms # --heartbeat-interval
  tick: heartbeat # always the heartbeat interval
  pre-vote: true # --pre-vote
  check-quorum: true # always on
  reads: read-index # linearizable reads; stale stands for serializable ones
  blocking-sync: true # one loop syncs the log and sends the heartbeats
clients: 3
aliases:
  heartbeat-interval: {param: heartbeat, unit: 1ms}
  election-timeout: {param: election-timeout, unit: 1ms}
  consistency: {hint: "linearizable reads are the default; for serializable ones, set params.reads=stale"}
  members: {role: all}
