package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type silentProcess struct{}

func (silentProcess) Init(*sim.Env)                             {}
func (silentProcess) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (silentProcess) Timeout(*sim.Env, any)                     {}

func TestAssumedLinksDeliverOnlyInTheirView(t *testing.T) {
	w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return silentProcess{} }})
	require.NoError(t, err)
	require.NoError(t, w.Act(sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}))

	assumed := w.View().AssumingLinks(func(from, to sim.NodeID) bool { return from != 2 && to != 2 })
	require.True(t, assumed.Linked(0, 1))
	require.False(t, assumed.Linked(0, 2))
	require.False(t, w.View().Linked(0, 1))
}
