package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestADriftMovesTimersAndStaysMonotone(t *testing.T) {
	var rec recording
	p := acts{init: func(env *sim.Env) { env.After(10*unit, "due") }, timeout: func(env *sim.Env, tag any) { env.Note(tag) }}
	w := newWorld(t, sim.Config{Nodes: 2, New: each(p), Observers: []sim.Observer{&rec}})
	require.NoError(t, w.RunUntil(at(2)))
	require.NoError(t, w.Act(sim.Drift{Name: "d", Node: 0, PPM: 250_000}))
	before := w.View().Local(0)
	require.EqualValues(t, at(2), before)
	require.NoError(t, w.RunUntil(at(6)))
	require.EqualValues(t, at(7), w.View().Local(0), "five units in four")
	require.EqualValues(t, at(7), w.View().Wall(0), "the wall clock has the same oscillator")
	require.NoError(t, w.Act(sim.Heal{Name: "d"}))
	require.NoError(t, w.RunUntil(at(20)))
	require.Equal(t, []sim.Time{at(9), at(10)}, times(rec.of(sim.Note)), "three units more at the true rate")
	require.EqualValues(t, at(21), w.View().Local(0), "the error stays")
	require.ErrorContains(t, w.Act(sim.StepClock{Node: 0, By: -unit}), "a monotonic clock does not step back")
}

func TestAStepOfTheClockFiresWhatIsDue(t *testing.T) {
	var rec recording
	p := acts{
		init:    func(env *sim.Env) { env.After(10*unit, "due"); env.After(20*unit, "later") },
		timeout: func(env *sim.Env, tag any) { env.Note(tag) },
	}
	w := newWorld(t, sim.Config{Nodes: 1, New: each(p), Clock: func(sim.NodeID, *sim.Rand) sim.Clock { return fast{} }, Observers: []sim.Observer{&rec}})
	require.NoError(t, w.RunUntil(at(1)))
	require.NoError(t, w.Act(sim.StepClock{Node: 0, By: 15 * unit}))
	require.NoError(t, w.RunUntil(at(30)))
	require.Equal(t, []sim.Time{at(1), at(3) - sim.Time(unit)/2}, times(rec.of(sim.Note)), "17 + 3 at twice the rate")
}

type nineSecondTimer struct{}

func (nineSecondTimer) Init(env *sim.Env)                         { env.After(9*time.Second, nil) }
func (nineSecondTimer) Timeout(*sim.Env, any)                     {}
func (nineSecondTimer) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestDriftsAddUpButLeaveHalfTheSpeed(t *testing.T) {
	for ppm, speed := range map[int]float64{400_000: 1.8, -200_000: 0.6, -400_000: 0.5} {
		twice := sim.Schedule{{Action: sim.Drift{Name: "a", PPM: ppm}}, {Action: sim.Drift{Name: "b", PPM: ppm}}}
		w, err := sim.New(sim.Config{
			Nodes:  1,
			New:    func(sim.NodeID) sim.Process { return nineSecondTimer{} },
			Faults: []sim.Fault{twice},
		})
		require.NoError(t, err)
		require.InDelta(t, 9/speed, time.Duration(w.Run().Now).Seconds(), 1e-6, "twice %d ppm", ppm)
	}
}
