package explore_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
	"lightcone/sim/property"
)

// decidesOnTimeout returns three nodes. Unless n0 recalls a decision, it runs a function that may set count, which is its
// decision. Each incarnation has a value of its own. The others decide what they receive.
func decidesOnTimeout(decide func(a *actor, env *sim.Env, value int)) sim.Config {
	return world(3, actor{
		init: func(a *actor, env *sim.Env) {
			if value, ok := env.Recall("decision"); ok {
				a.count = value.(int)
			} else if env.ID() == 0 {
				env.After(time.Second, nil)
			}
		},
		timeout: func(a *actor, env *sim.Env, _ any) { decide(a, env, env.Incarnation()+1) },
		receive: func(a *actor, _ *sim.Env, _ sim.NodeID, m sim.Message) {
			if value, ok := m.(int); ok {
				a.count = value
			}
		},
	}, property.DecisionsAgree(func(a *actor) (int, bool) { return a.count, a.count != 0 }))
}

func decidesBeforeItsWrite(a *actor, env *sim.Env, value int) {
	a.count = value
	env.Persist("decision", value)
}

func decidesAfterItsWrite(a *actor, env *sim.Env, value int) {
	env.Broadcast("deciding")
	env.Persist("decision", value)
	a.count = value
	env.Broadcast(value)
}

func TestUntimedSearchChecksCrashPoints(t *testing.T) {
	for _, c := range []struct {
		name   string
		want   sim.Verdict
		decide func(a *actor, env *sim.Env, value int)
	}{
		{"before the write", sim.Violation, decidesBeforeItsWrite},
		{"after the write", sim.Pass, decidesAfterItsWrite},
		{"after a broadcast", sim.Pass, func(a *actor, env *sim.Env, _ int) {
			env.Broadcast(1)
			a.count = 1
		}},
		{"before a send and the write", sim.Violation, func(a *actor, env *sim.Env, value int) {
			a.count = value
			env.Broadcast("decided")
			env.Persist("decision", value)
		}},
		{"only between two sends", sim.Violation, func(a *actor, env *sim.Env, value int) {
			env.Send(0, "first")
			a.count = value
			env.Send(0, "second")
			a.count = 0
		}},
		{"only during a note", sim.Violation, func(a *actor, env *sim.Env, value int) {
			a.count = value
			env.Note("decided")
			a.count = 0
			env.After(time.Second, nil)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			cfg := decidesOnTimeout(c.decide)
			o := withCrashes(2)
			o.Frail = []sim.NodeID{0}
			o.Write = &explore.Window{} // otherwise a crash could also undo a decision after its write
			r := search(t, cfg, o)
			require.Equal(t, c.want, r.Verdict, r.Err())
			require.Equal(t, c.want == sim.Pass, r.Exhaustive)

			o.Symmetric = []sim.NodeID{1, 2}
			require.Equal(t, c.want, search(t, cfg, o).Verdict)
			require.NoError(t, search(t, cfg, withCrashes(0)).Err())
		})
	}
}

func TestUntimedSearchChecksAFreshPropertyAtCrashPoints(t *testing.T) {
	verdict := func(decide func(*actor, *sim.Env, int)) sim.Verdict {
		cfg := decidesOnTimeout(decide)
		fresh := cfg.Properties[0].Fresh
		cfg.Properties[0].Fresh = func() func(sim.View) error { return fresh() }
		return search(t, cfg, withCrashes(1)).Verdict
	}
	changesItsMind := func(a *actor, env *sim.Env, value int) {
		env.Persist("decision", value)
		a.count = -value
		env.Persist("other", value)
		a.count = value
	}
	require.Equal(t, sim.Violation, verdict(changesItsMind))
	require.Equal(t, sim.Undecided, verdict(decidesAfterItsWrite))
}

func TestTimedSearchChecksCrashPoints(t *testing.T) {
	verdict := func(decide func(*actor, *sim.Env, int)) sim.Verdict {
		cfg := decidesOnTimeout(decide)
		cfg.Faults = []sim.Fault{sim.Schedule{
			{Action: sim.CrashDuring{Node: 0}},
			{Time: sim.Time(2 * time.Second), Action: sim.Recover{Node: 0}},
		}}
		return search(t, cfg, explore.Options{}).Verdict
	}
	require.Equal(t, sim.Violation, verdict(decidesBeforeItsWrite))
	require.Equal(t, sim.Pass, verdict(decidesAfterItsWrite))
}
