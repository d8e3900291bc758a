package consensustest

import (
	"time"

	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Timing parameters for every system under test.
const (
	ElectionMin = 150 * time.Millisecond
	ElectionMax = 300 * time.Millisecond
	Heartbeat   = 50 * time.Millisecond
)

// System is a protocol under test.
type System struct {
	Name string
	// New returns the server factory for sim.Config.New.
	New func(Setting) (func(sim.NodeID) sim.Process, error)
	// EagerCommit means that the leader announces a commit immediately instead of with the next heartbeat or command.
	// This costs one extra message and reply per follower.
	EagerCommit bool
	// Missing maps the name of each case to skip to the feature that the protocol lacks.
	Missing map[string]string
}

// Setting is the server configuration that a case requires.
type Setting struct {
	Servers       int
	SnapshotEvery int // entries applied between snapshots, each of which compacts most of the log; 0 means never
}

// Server is the interface that a process under test implements, in addition to being a sim.Process that serves
// kv.Requests.
type Server interface {
	consensus.Node
	Store() *kv.Store // the state machine, for inspection
}
