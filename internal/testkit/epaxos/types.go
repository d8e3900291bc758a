package epaxos

import (
	"strconv"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// MaxServers bounds the cluster, so that Deps is comparable.
const MaxServers = 5

// ID names an instance: slot N, from 1, in the row of the replica Owner.
type ID struct {
	Owner sim.NodeID
	N     int
}

func (id ID) String() string { return "n" + strconv.Itoa(int(id.Owner)) + "." + strconv.Itoa(id.N) }

// Deps[q] = n means: depends on each conflicting instance among the first n of row q.
type Deps [MaxServers]int

// Value is what the replicas agree on in an instance. The zero Value is the no-op.
type Value struct {
	Op   kv.Op
	Seq  int
	Deps Deps
}

func (v Value) isNoop() bool { return v.Op == kv.Op{} }

func (v Value) merged(w Value) Value {
	v.Seq = max(v.Seq, w.Seq)
	for q := range v.Deps {
		v.Deps[q] = max(v.Deps[q], w.Deps[q])
	}
	return v
}

// Status is how far an instance has come at one replica.
type Status uint8

// The statuses, in the order in which an instance goes through them.
const (
	Unknown Status = iota
	PreAccepted
	Accepted
	Committed
)

func (s Status) String() string {
	return [...]string{"unknown", "pre-accepted", "accepted", "committed"}[s]
}

// Record is the durable state of an instance. Ballot 0 belongs to the owner.
type Record struct {
	Status          Status
	Promised, Voted int
	Value           Value
	Unchanged       bool // pre-accepted in ballot 0 exactly as the owner proposed it
}

// The messages between replicas.
type (
	// PreAccept proposes a command with the conflicts that its sender knows.
	PreAccept struct {
		ID     ID
		Ballot int
		Value  Value
	}

	// PreAcceptOK returns the proposal with the conflicts that the receiver has added.
	PreAcceptOK struct {
		ID     ID
		Ballot int
		Value  Value
	}

	// Accept asks for a vote on a final value, on the slow path.
	Accept struct {
		ID     ID
		Ballot int
		Value  Value
	}

	// AcceptOK is that vote.
	AcceptOK struct {
		ID     ID
		Ballot int
	}

	// Commit announces the value of an instance.
	Commit struct {
		ID    ID
		Value Value
	}

	// Prepare starts the recovery of an instance in a new ballot.
	Prepare struct {
		ID     ID
		Ballot int
	}

	// PrepareOK promises that ballot, and reports the sender's last vote.
	PrepareOK struct {
		ID     ID
		Ballot int
		Record Record
	}

	// Refuse rejects a ballot that is lower than the promised one.
	Refuse struct {
		ID       ID
		Promised int
	}
)

// The timers.
type (
	stuck    struct{ ID ID } // the instance has not committed in time
	fastOver struct{ ID ID } // the fast quorum has not answered in time
)
