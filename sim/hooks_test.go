package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// dropAll is a fault that screens out every action.
type dropAll struct {
	sim.Schedule
	seen []sim.Action
}

func (*dropAll) Excuses(sim.NodeID) bool { return false }

func (*dropAll) IsScreening() bool { return true }

func (d *dropAll) ScreenAction(_ *sim.Control, a sim.Action) bool {
	d.seen = append(d.seen, a)
	return true
}

func TestEveryKindOfFaultIsScreened(t *testing.T) {
	for _, kind := range sim.ActionKinds() {
		if _, reseeds := kind.Zero.(sim.Reseed); reseeds {
			continue
		}
		screen := &dropAll{}
		w := newWorld(t, sim.Config{Nodes: 2, New: cast(), Faults: []sim.Fault{screen}})
		before := w.Digest()
		require.NoError(t, w.Act(kind.Zero))
		require.Equal(t, []sim.Action{kind.Zero}, screen.seen)
		require.Equal(t, before, w.Digest(), "%T", kind.Zero)
	}
}
