# --leader stands for lease preferences, a learner for a non-voting replica, and reads: stale for follower reads.
#
# Sources: pkg/base/config.go and pkg/kv/kvserver/store.go in https://github.com/cockroachdb/cockroach. Older
# releases have an election timeout of 3 s.
#
# Left out: transactions, the bound on the age of a follower read, and replacing lost replicas.
about: One range of CockroachDB, with three replicas and its default Raft timers
caveat: This is a model of how CockroachDB replicates. Its clients move to another node if theirs stalls. It has not been compared with real servers.
protocol: raft
nodes: 3
network: lan
params:
  election-timeout: 2s # COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS, 4 of 500 ms, and up to 4 more as jitter
  heartbeat: 1s # COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS, 2
  pre-vote: true # always on
  check-quorum: true # COCKROACH_RAFT_ENABLE_CHECKQUORUM
  reads: lease # the leaseholder answers alone
clients: 3
decides:
  kinds: [survival, outage-time, damage, latency]
  margin: 3s # a new leader waits for the old lease
  syncs-writes: true
  replicas: 3 # num_replicas
not-modeled:
  - faults: [crash, pause, partition, mute, deafen]
    if: {servers-over: 3, at-once: 2, except-one-site: true}
    why: Each range of CockroachDB has three replicas by default, however many nodes there are, but every server of the model votes.
  - faults: [crash, pause, partition, mute, deafen]
    if: {hits: leader}
    failover-adds: 3s
    why: A new leader waits for the old lease to expire, so CockroachDB's source expects an outage of 2.0 to 6.7 s.
  - faults: [partition]
    if: {partial: true, hits: leader}
    why: A follower of CockroachDB passes requests on to the leaseholder, but the model's clients must reach the leader themselves.
  - faults: [disk-slow, disk-full]
    if: {hits: leader}
    why: The leaseholder's disk slows or stops its range, but the model's leader commits with the disks of its followers.
  - faults: [deafen]
    why: Requests can hang for a minute on a node of CockroachDB that receives nothing, but the model's clients move to another server.
  - faults: [disk-lost, disk-old, lose-writes, tear-writes, rot]
    why: A node of CockroachDB that has lost or damaged data must be replaced, and the model just restarts it.
aliases:
  COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS: {param: heartbeat, unit: 500ms}
  COCKROACH_RAFT_ENABLE_CHECKQUORUM:
    means: {"true": params.check-quorum=true}
    hint: "for false, set params.check-quorum=false and params.reads=read-index, since the model's leases need it"
  COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS: {hint: "set params.election-min to 500ms for each tick, and params.election-max to that plus the jitter, which is 2s by default"}
  num_replicas: {hint: "give the number of replicas with --nodes"}
  lease_preferences: {hint: "name the sites with --leader, the best first"}
  leaseholder: {role: leader}
