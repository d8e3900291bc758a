package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestCrashLosesVolatileStateAndRecoverStartsAnew(t *testing.T) {
	var rec recording
	made := 0
	fresh := func(id sim.NodeID) sim.Process {
		made++
		count := 0 // volatile
		return acts{
			init: func(env *sim.Env) { env.Notef("start %d", env.Incarnation()) },
			receive: func(env *sim.Env, from sim.NodeID, m sim.Message) {
				count++
				env.Notef("%v is message %d", m, count)
			},
		}
	}
	w := newWorld(t, sim.Config{Nodes: 1, New: fresh, Observers: []sim.Observer{&rec}})
	send := func(m string) {
		require.NoError(t, w.Inject(0, 0, m))
		require.NoError(t, w.RunUntil(w.Now().Add(unit)))
	}
	send("a")
	send("b")
	require.NoError(t, w.Act(sim.Crash{}))
	require.NoError(t, w.Act(sim.Crash{}), "crashing twice is crashing once")
	require.Nil(t, w.View().Process(0))
	require.False(t, w.View().Up(0))
	send("c")
	require.NoError(t, w.Act(sim.Recover{}))
	require.NoError(t, w.Act(sim.Recover{}), "recovering twice is recovering once")
	require.Equal(t, 1, w.View().Incarnation(0))
	send("d")
	require.Equal(t, 2, made)
	require.Equal(t, "note n0 start 0; note n0 a is message 1; note n0 b is message 2; crash n0; drop nobody c; recover n0; note n0 start 1; note n0 d is message 1",
		summary(rec.of(sim.Note, sim.Crashed, sim.Recovered, sim.Drop)))
	require.Equal(t, sim.Dead, rec.of(sim.Drop)[0].Cause)
	require.Equal(t, uint64(1), w.View().Stats().Crashes)
}

// busy has five effects in one handler. It also sets a timer, which does not count as an effect.
var busy = acts{receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if m != "go" {
		return
	}
	env.Send(1, "one")
	env.Persist("key", "two")
	env.Note("three")
	env.After(unit, "not an effect that outlives a crash")
	env.SendWords(1, sim.Words{A: 4})
	env.StepWall(5)
}}

func TestCrashAfterTheKthEffect(t *testing.T) {
	effects := []string{"send n0 one", "persist n0 two", "note n0 three", "send n0 {4 0 0}", "wall-step n0"}
	for k := range len(effects) + 2 {
		for _, strict := range []bool{false, true} {
			t.Run(fmt.Sprintf("k=%d strict=%v", k, strict), func(t *testing.T) {
				var rec recording
				w := newWorld(t, sim.Config{Nodes: 2, New: cast(busy), Observers: []sim.Observer{&rec}, Strict: strict})
				require.NoError(t, w.RunUntil(0))
				require.NoError(t, w.Act(sim.CrashDuring{Node: 0, After: k}))
				require.NoError(t, w.Inject(0, 0, "an effect must come first"))
				require.NoError(t, w.RunUntil(at(1)))
				require.True(t, w.View().Up(0), "a handler without effects does not crash")
				rec.events = nil
				require.NoError(t, w.Inject(0, 0, "go"))
				require.NoError(t, w.RunUntil(at(9)))

				want := "send n0 go; deliver n0 go"
				for _, e := range effects[:min(k, len(effects))] {
					want += "; " + e
				}
				require.Equal(t, want+"; crash n0", summary(lane0(rec.of(sim.Send, sim.Deliver, sim.Persist, sim.Note, sim.WallStepped, sim.Crashed, sim.Timeout))))
				require.False(t, w.View().Up(0))
			})
		}
	}
}

// lane0 filters out the deliveries to node 1.
func lane0(events []sim.Event) []sim.Event {
	var list []sim.Event
	for _, e := range events {
		if e.Kind != sim.Deliver || e.Node == 0 {
			list = append(list, e)
		}
	}
	return list
}

func TestCrashDuringInit(t *testing.T) {
	var rec recording
	p := acts{init: func(env *sim.Env) {
		if env.Incarnation() == 0 {
			return
		}
		env.Note("first")
		env.Note("second")
	}}
	plan := sim.Schedule{{Time: 1, Action: sim.Crash{}}, {Time: 2, Action: sim.CrashDuring{After: 1}}, {Time: 3, Action: sim.Recover{}}}
	run(t, sim.Config{Nodes: 1, New: each(p), Faults: []sim.Fault{plan}, Observers: []sim.Observer{&rec}})
	require.Equal(t, "crash n0; recover n0; note n0 first; note n0 second", summary(rec.of(sim.Note, sim.Crashed, sim.Recovered)),
		"a node that is down cannot be armed")
}

func TestRecoverBeforeTheStartDoesNothing(t *testing.T) {
	starts := 0
	w := newWorld(t, sim.Config{Nodes: 2, New: each(acts{init: func(*sim.Env) { starts++ }})})
	sim.Recover{Node: 1}.Apply(&sim.Control{View: w.View()}) // Act would start the nodes first
	w.Run()
	require.Equal(t, 2, starts)
	require.Equal(t, 0, w.View().Incarnation(1))
}
