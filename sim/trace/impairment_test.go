package trace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// Traces of 0.2.0 and earlier have only the text of an impairment.
func TestImpairmentIsReadFromItsText(t *testing.T) {
	for _, c := range []struct {
		action sim.Action
		want   sim.ImpairmentType
	}{
		{sim.OmitSends{Name: "x", Node: 1, P: 0.5}, sim.Omitting},
		{sim.Slow{Name: "x", Node: 1, Factor: 2}, sim.Slowed},
		{sim.FailRequests{Name: "x", Node: 1, P: 1}, sim.Failing},
		{sim.Drift{Name: "x", Node: 1, PPM: 9}, sim.Drifting},
		{sim.SlowDisk{Name: "x", Node: 1, Factor: 2}, sim.DiskFault},
		{sim.FullDisk{Name: "x", Node: 1}, sim.DiskFault},
		{sim.LoseWrites{Name: "x", Node: 1, P: 1}, sim.DiskFault},
		{sim.TearWrites{Name: "x", Node: 1, P: 1}, sim.DiskFault},
		{sim.Disturb{Name: "x", Loss: 0.1}, sim.Disturbed},
		{sim.Lie{Name: "x", Node: 1, How: "l"}, sim.Lying},
	} {
		require.Equal(t, &sim.Impairment{Type: c.want, Name: "x"}, impairmentFromText(c.action.String()))
	}
	require.Equal(t, &sim.Impairment{Name: "x", Healed: true}, impairmentFromText("heal x"))
	require.Nil(t, impairmentFromText("slow leader by 2 as x: slow n1 by 2 as x"))
	require.Nil(t, impairmentFromText("step clock of n1 by 1s"))
}
