package declare

import (
	"time"

	"lightcone/sim"
)

// Replication describes a store's replicas to the check convergence. A protocol does not need it if every server has all
// keys in a kv.Store and keeps exchanging messages with the others.
type Replication struct {
	// Sets returns the groups of servers that should hold the same data at the end of a run.
	Sets func(end sim.View) []ReplicaSet
	// Repair is the longest time that the protocol's timers may take to update a replica that is behind.
	Repair time.Duration
	// MayDiffer returns a reason why a difference between replicas proves nothing in this run, or "". It may be nil.
	MayDiffer func(end sim.View) string
}

// ReplicaSet is a group of servers that store the same keys.
type ReplicaSet struct {
	Nodes []sim.NodeID
	State func(sim.NodeID) map[string]string // the values of those keys at one of Nodes that is up
}
