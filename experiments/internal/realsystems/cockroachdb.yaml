# --leader stands for lease preferences, a learner for a non-voting replica, and reads: stale for follower reads.
#
# Sources: pkg/base/config.go and pkg/kv/kvserver/store.go in https://github.com/cockroachdb/cockroach. Older
# releases have an election timeout of 3 s.
#
# Left out: the wait for the old leaseholder's lease. An outage here is only the election, so it is too short:
# the source expects 2.0 to 6.7 s with leader leases. Other ranges, transactions, the bound on the age of a
# follower read, and replacing lost replicas are left out too.
about: One range of CockroachDB, with three replicas and its default Raft timers
caveat: This is a model of how CockroachDB replicates. It has not been compared with real servers.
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
aliases:
  COCKROACH_RAFT_HEARTBEAT_INTERVAL_TICKS: {param: heartbeat, unit: 500ms}
  COCKROACH_RAFT_ENABLE_CHECKQUORUM: {param: check-quorum}
  COCKROACH_RAFT_ELECTION_TIMEOUT_TICKS: {hint: "set params.election-min to 500ms for each tick, and params.election-max to that plus the jitter, which is 2s by default"}
  num_replicas: {hint: "give the number of replicas with --nodes"}
  lease_preferences: {hint: "name the sites with --leader, the best first"}
  leaseholder: {role: leader}
