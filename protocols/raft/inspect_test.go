package raft

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
	"lightcone/sim"
)

// pretender is a server that always claims to be the leader.
type pretender struct{ *Process }

func (pretender) Leader() bool { return true }

// A process that embeds a server is checked through its own methods, not through the embedded server's Report.
func TestEmbeddedServerIsCheckedByWhatItShows(t *testing.T) {
	servers, err := Factory(Config{Servers: 3})
	require.NoError(t, err)
	w, err := sim.New(sim.Config{Nodes: 3, Properties: consensus.Properties(3),
		New: func(id sim.NodeID) sim.Process { return pretender{servers(id).(*Process)} }})
	require.NoError(t, err)
	w.Steps(3)
	require.ErrorContains(t, w.Err(), "n0 and n1 both lead")
}
