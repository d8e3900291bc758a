package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestPausedNodeKeepsWhatComesForIt(t *testing.T) {
	var rec recording
	p := acts{
		init: func(env *sim.Env) {
			if env.ID() == 0 {
				env.After(2*unit, "timer")
			}
		},
		receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) { env.Note(m) },
	}
	w := newWorld(t, sim.Config{Nodes: 2, New: each(p), Network: sim.ConstantDelay(unit), Observers: []sim.Observer{&rec}})
	require.NoError(t, w.RunUntil(0))
	require.NoError(t, w.Act(sim.Pause{}))
	require.NoError(t, w.Act(sim.Pause{}), "pausing twice is pausing once")
	require.NoError(t, w.Inject(1, 0, "message"))
	require.NoError(t, w.RunUntil(at(5)))
	require.Empty(t, rec.of(sim.Deliver, sim.Timeout))
	require.Equal(t, uint64(1), w.View().Stats().InFlight)
	require.True(t, w.View().Paused(0) && w.View().Up(0))

	// A cut that begins after the message has arrived does not touch it.
	require.NoError(t, w.Act(sim.Cut{Name: "late", From: []sim.NodeID{0}, To: []sim.NodeID{1}}))
	require.NoError(t, w.Act(sim.Resume{}))
	require.NoError(t, w.RunUntil(at(6)))
	require.Equal(t, "deliver n0 message; timeout n0 timer", summary(rec.of(sim.Deliver, sim.Timeout)))
	require.Equal(t, at(5), rec.of(sim.Deliver)[0].Time)
}
