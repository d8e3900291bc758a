package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestFullDiskHoldsOnlyAFIFOLinkWithAWaitingMessage(t *testing.T) {
	for _, fifo := range []bool{false, true} {
		for _, end := range []sim.Action{sim.Heal{}, sim.Crash{}} {
			writer := ticking(2*unit, 1, func(env *sim.Env, k int) {
				persistTick(env, k)
				env.Send(1, "written")
			})
			w, err := sim.New(sim.Config{Nodes: 2, FIFO: fifo, New: cast(writer)})
			require.NoError(t, err)
			require.NoError(t, w.RunUntil(at(1)))
			require.NoError(t, w.Act(sim.FullDisk{Name: "f"}))
			require.False(t, w.View().HeldByDisk(0, 1), "nothing has been written")
			require.NoError(t, w.RunUntil(at(3)))
			require.Equal(t, fifo, w.View().HeldByDisk(0, 1))
			require.False(t, w.View().HeldByDisk(1, 0))
			require.NoError(t, w.Act(end))
			require.False(t, w.View().HeldByDisk(0, 1), "after %v", end)
		}
	}
}
