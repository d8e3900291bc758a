package consensustest

import "slices"

// Course returns the tests familiar from university Raft labs: leader election, log replication, persistence and log
// compaction.
func Course() []Case {
	return slices.Concat(Elections(), Agreement(), Persistence(), Churn(), Snapshots())
}
