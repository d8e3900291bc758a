package etcdraft

import (
	"testing"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

func TestMain(m *testing.M) { simtest.Main(m) }

// TestLinearizable fails with the release in go.mod, and passes with the one in fixed.mod.
func TestLinearizable(t *testing.T) {
	cfg := sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &server{} },
		Properties: []sim.Property{property.LogsAgree((*server).Applied)},
	}
	// The server has no sessions, so it would execute a duplicated request twice.
	simtest.Hunt(t, kv.WithClients(cfg, kv.Clients{}), simtest.HuntOptions{NoDuplicates: true})
}
