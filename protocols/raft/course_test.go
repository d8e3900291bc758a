package raft_test

import (
	"testing"

	"lightcone/internal/testkit/consensustest"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// system adapts Raft to consensustest.System.
func system(cfg raft.Config) consensustest.System {
	return consensustest.System{Name: "raft", New: func(s consensustest.Setting) (func(sim.NodeID) sim.Process, error) {
		cfg := cfg
		cfg.Servers, cfg.SnapshotEvery = s.Servers, s.SnapshotEvery
		cfg.ElectionMin, cfg.ElectionMax, cfg.Heartbeat = consensustest.ElectionMin, consensustest.ElectionMax, consensustest.Heartbeat
		return raft.Factory(cfg)
	}}
}

// TestCourse runs the tests familiar from university Raft labs in three configurations: the default, one with every
// feature that stabilizes leaders, and one with only the rules of figure 3.1.
func TestCourse(t *testing.T) {
	for _, c := range []struct {
		name string
		cfg  raft.Config
	}{
		{"as it comes", raft.Config{}},
		{"calm", raft.Config{PreVote: true, CheckQuorum: true, Reads: raft.ReadIndex, SnapshotKeep: 5}},
		{"bare", bare},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "as it comes" {
				long.Only(t, "the whole course once more")
			}
			for _, k := range consensustest.Course() {
				t.Run(k.Name, func(t *testing.T) { k.Test(t, system(c.cfg)) })
			}
		})
	}
}
