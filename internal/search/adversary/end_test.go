package adversary

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type inert struct{}

func (inert) Init(*sim.Env)                             {}
func (inert) Timeout(*sim.Env, any)                     {}
func (inert) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestEndRepairsEveryFault(t *testing.T) {
	guard := NewGuard(&Model{Also: WallSteps | Pauses})
	faults := sim.Schedule{
		{Time: 1, Action: sim.StepWall{Node: 0, By: time.Hour}},
		{Time: 2, Action: sim.StepWall{Node: 0, By: -time.Minute}},
		{Time: 3, Action: sim.Pause{Node: 1}},
		{Time: 4, Action: sim.Crash{Node: 2}},
		{Time: 5, Action: sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}}},
	}
	w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return inert{} }, Faults: []sim.Fault{guard.Fault(faults)}})
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.RunUntil(10))
	v := w.View()
	healthy := func() []bool { return []bool{v.Wall(0) == v.Local(0), !v.Paused(1), v.Up(2), v.Connected(0, 1)} }
	require.NotContains(t, healthy(), true)
	require.NoError(t, w.Act(guard.End()))
	require.NotContains(t, healthy(), false)
}
