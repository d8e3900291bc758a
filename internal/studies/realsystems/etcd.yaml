# Sources: server/etcdmain/help.go, server/etcdserver/bootstrap.go and server/etcdserver/raft.go in
# https://github.com/etcd-io/etcd
#
# Left out: watches and the leases of keys. etcd has no preferred leader, so use --leader only if an operator
# moves it. Add disk.latency for the time of a sync.
about: etcd 3.5 or later, with three members and its default timers
caveat: This is a model of how etcd replicates. Its failover after a crash was compared with real servers.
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
decides:
  kinds: [survival, outage-time, damage, latency]
  margin: 1s # real failovers took up to 0.7 s longer
  syncs-writes: true
not-modeled:
  - faults: [partition]
    if: {partial: true, hits: leader}
    why: A member of etcd forwards requests to its leader, but the model's clients must reach the leader themselves.
  - faults: [disk-lost, disk-old, lose-writes, tear-writes, rot]
    why: A member of etcd that has lost or damaged data must be removed and added again, and the model just restarts it.
aliases:
  heartbeat-interval: {param: heartbeat, unit: 1ms}
  election-timeout:
    param: election-timeout
    unit: 1ms
    limits:
      election-timeout >= 5 * heartbeat: etcd does not start unless its election timeout is at least five heartbeats
      50s >= election-timeout: etcd does not start with an election timeout of more than 50 s
  consistency: {means: {s: params.reads=stale, l: params.reads=read-index}, hint: "linearizable reads are the default; for serializable ones, set params.reads=stale"}
  members: {role: all}
