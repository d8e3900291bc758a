package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestFailStopIsNeverWrongAndNeverLate(t *testing.T) {
	var seen []string
	p := acts{receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) { seen = append(seen, fmt.Sprint(m, env.Failed(1))) }}
	w := newWorld(t, sim.Config{Nodes: 2, New: each(p), Network: sim.ConstantDelay(0), FailStop: &sim.FailStop{Within: 2 * unit}})
	ask := func(at sim.Time, what string) {
		require.NoError(t, w.RunUntil(at))
		require.NoError(t, w.Inject(0, 0, what))
		require.NoError(t, w.RunUntil(at))
	}
	ask(at(1), "up ")
	require.NoError(t, w.Act(sim.Pause{Node: 1}))
	ask(at(9), "paused ")
	require.NoError(t, w.Act(sim.Crash{Node: 1}))
	ask(at(11)-1, "early ")
	ask(at(11), "in time ")
	require.NoError(t, w.Act(sim.Recover{Node: 1}))
	ask(at(12), "back ")
	require.Equal(t, []string{"up false", "paused false", "early false", "in time true", "back false"}, seen)
	w = newWorld(t, sim.Config{Nodes: 2, New: each(p)})
	require.NoError(t, w.Inject(0, 0, "x"))
	require.ErrorContains(t, w.RunUntil(at(1)), "needs Config.FailStop")
}

func TestAMonitorIsToldOfACrash(t *testing.T) {
	var seen []string
	p := monitor{acts{timeout: func(env *sim.Env, tag any) { seen = append(seen, fmt.Sprint(env.ID(), env.Now(), tag, env.Failed(1))) }}}
	newWorld(t, sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return p }, FailStop: &sim.FailStop{Within: 2 * unit},
		Faults: []sim.Fault{sim.Schedule{{at(1), sim.Crash{Node: 2}}, {at(5), sim.Crash{Node: 1}}}}}).Run()
	require.Equal(t, []string{fmt.Sprintf("n0 %v n1 is down true", at(7))}, seen)
}
