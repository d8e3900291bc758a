package consensustest_test

import (
	"fmt"

	"lightcone/internal/testkit/consensustest"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// system adapts package raft to this package's System.
func system(cfg raft.Config) consensustest.System {
	return consensustest.System{Name: "raft", New: func(s consensustest.Setting) (func(sim.NodeID) sim.Process, error) {
		cfg := cfg
		cfg.Servers, cfg.SnapshotEvery = s.Servers, s.SnapshotEvery
		return raft.Factory(cfg)
	}}
}

// This case cuts off the leader and shows that its unreplicated entries are lost. Raft with a planted bug fails the
// case.
func Example() {
	rejoin := consensustest.Case{
		Name: "rejoin", Section: "§3.5", Servers: 3,
		Holds: "what only a leader that was cut off has in its log is overwritten",
		Run: func(c *consensustest.Cluster) {
			c.Agree("101", 3)
			old := c.Leader()
			c.Disconnect(old)
			c.Start(old, "102") // neither can commit
			c.Start(old, "103")
			c.Agree("104", 2) // the others make progress
			c.Connect(old)
			c.Agree("105", 3) // and the old leader's log is repaired
			c.Require(c.Holders("102") == 0, "102 was executed by %d servers, want it overwritten", c.Holders("102"))
		},
	}
	for _, bug := range []raft.Bug{"", raft.QuorumOffByOne} {
		err := rejoin.Try(system(raft.Config{Bug: bug}), 1)
		fmt.Printf("bug %q: passes %v\n", bug, err == nil)
	}
	// Output:
	// bug "": passes true
	// bug "quorum-off-by-one": passes false
}
