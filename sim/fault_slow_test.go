package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestASlowNodeServesInOrderAndQueues(t *testing.T) {
	var rec recording
	w := newWorld(t, sim.Config{Nodes: 2, New: each(jobQueue), Network: sim.ConstantDelay(0), Observers: []sim.Observer{&rec}})
	require.NoError(t, w.Act(sim.Slow{Name: "s", Node: 1, Factor: 10, Work: unit / 10}))
	for i := range 5 {
		require.NoError(t, w.Inject(0, 1, fmt.Sprint(i)))
	}
	require.NoError(t, w.RunUntil(at(3)))
	require.Equal(t, []sim.Time{at(1), at(2), at(3)}, times(rec.of(sim.Note)), "each takes a unit, and waits for those before it")
	require.NoError(t, w.Act(sim.Pause{Node: 1}))
	require.NoError(t, w.RunUntil(at(10)))
	require.NoError(t, w.Act(sim.Resume{Node: 1}))
	require.NoError(t, w.RunUntil(at(11)))
	require.Equal(t, at(11), times(rec.of(sim.Note))[3], "a pause stops the work")
	require.NoError(t, w.Act(sim.Heal{Name: "s"}))
	require.NoError(t, w.RunUntil(at(11)))
	require.Len(t, rec.of(sim.Note), 5, "what waits is handled at once when it ends")
	require.NoError(t, w.Inject(0, 1, "fast again"))
	require.NoError(t, w.RunUntil(at(11)))
	require.Len(t, rec.of(sim.Note), 6)
}

func TestASlowNodesTimersWaitTooAndMayBeStopped(t *testing.T) {
	var rec recording
	var stopped sim.Timer
	p := acts{
		init: func(env *sim.Env) {
			env.After(unit, "first")
			stopped = env.After(unit, "stopped")
			env.After(unit, "second")
		},
		timeout: func(env *sim.Env, tag any) {
			env.Note(tag)
			if tag == "first" {
				env.Cancel(stopped)
			}
		},
	}
	for _, radix := range []bool{false, true} {
		rec = recording{}
		w := newWorld(t, sim.Config{Nodes: 1, New: each(p), Observers: []sim.Observer{&rec}})
		if radix {
			sim.UseRadix(w)
		}
		require.NoError(t, w.Act(sim.Slow{Node: 0, Factor: 1, Work: unit}))
		require.NoError(t, w.RunUntil(at(10)))
		require.Equal(t, "note n0 first; note n0 second", summary(rec.of(sim.Note)))
		require.Equal(t, []sim.Time{at(2), at(3)}, times(rec.of(sim.Note)))
	}
}

func TestWhatWaitsAtASlowNodeDiesInACrash(t *testing.T) {
	var rec recording
	w := newWorld(t, sim.Config{Nodes: 2, New: each(jobQueue), Network: sim.ConstantDelay(0), Observers: []sim.Observer{&rec}})
	require.NoError(t, w.Act(sim.Slow{Node: 1, Factor: 1, Work: unit}))
	for i := range 3 {
		require.NoError(t, w.Inject(0, 1, i))
	}
	require.NoError(t, w.RunUntil(at(1)))
	require.NoError(t, w.Act(sim.Crash{Node: 1}))
	require.NoError(t, w.Act(sim.Recover{Node: 1}))
	require.NoError(t, w.Inject(0, 1, 3))
	require.NoError(t, w.RunUntil(at(10)))
	require.Equal(t, []sim.Time{at(1), at(2)}, times(rec.of(sim.Note)), "it stays slow")
	s := w.View().Stats()
	require.EqualValues(t, 2, s.Dropped[sim.Dead])
	require.Zero(t, s.InFlight)
}

func TestWorkTakesASlowNodeLonger(t *testing.T) {
	var ends []sim.Time
	p := acts{init: func(env *sim.Env) { env.Work(2*unit, nil) }, timeout: func(env *sim.Env, _ any) {
		ends = append(ends, sim.Time(env.Now()))
		env.Work(2*unit, nil)
	}}
	newWorld(t, sim.Config{Nodes: 1, New: each(p), Until: at(11), Faults: []sim.Fault{sim.Schedule{{at(1), sim.Slow{Factor: 3}}, {at(5), sim.Heal{}}}}}).Run()
	require.Equal(t, []sim.Time{at(2), at(2 + 6), at(2 + 6 + 2)}, ends)
}
