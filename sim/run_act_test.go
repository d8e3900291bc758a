package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// perform adapts a function to the Action interface.
type perform func(*sim.Control)

func (f perform) Apply(c *sim.Control) { f(c) }
func (perform) String() string         { return "perform" }

func TestActOnANewWorldEqualsAFaultAtTimeZero(t *testing.T) {
	// The goal holds for lack of nodes if it is checked before any has started.
	nobodyRuns := sim.Property{Name: "n0 is down", Mode: sim.Eventually, Check: func(v sim.View) error {
		if v.Up(0) {
			return errNotYet
		}
		return nil
	}}
	cut := sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}}
	for _, action := range []sim.Action{sim.Crash{Node: 1}, sim.Pause{Node: 1}, cut} {
		cfg := sim.Config{Nodes: 2, New: cast(ticking(unit, 3, sendTick)), Properties: []sim.Property{nobodyRuns}}
		w := newWorld(t, cfg)
		require.NoError(t, w.Act(action))
		got := w.Run()
		require.Zero(t, got.Stats.Delivered, "%v", action)
		require.Equal(t, sim.Liveness, got.Verdict, "%v", action)

		cfg.Faults = []sim.Fault{sim.Schedule{after(0, action)}}
		require.Equal(t, run(t, cfg), got, "%v", action)
	}
}

func TestTriggerThatFiresBetweenEventsActsAtOnce(t *testing.T) {
	var rec recording
	w := newWorld(t, sim.Config{Nodes: 2, New: cast(), Observers: []sim.Observer{&rec}})
	require.NoError(t, w.RunUntil(at(5)))
	require.NoError(t, w.Act(sim.Block{}))
	require.NoError(t, w.Act(crashOnDrop{}))
	require.NoError(t, w.Inject(1, 0, "dropped"))
	w.Run()
	require.Equal(t, []sim.Time{at(5)}, times(rec.of(sim.Crashed)))
}

func TestClosedWorldDoesNotAdvance(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 1, New: tickers, Until: at(10)})
	w.Run()
	require.Error(t, w.RunUntil(at(100)))
	require.Equal(t, at(10), w.Result().Now)
}

func TestNewRefusesMoreFaultsThanPendingEvents(t *testing.T) {
	crash := sim.Schedule{after(1, sim.Crash{})}
	cfg := sim.Config{Nodes: 1, New: cast(), Faults: []sim.Fault{crash, crash}}
	cfg.Limits.Pending = 1
	_, err := sim.New(cfg)
	require.ErrorContains(t, err, "Limits.Pending")
	cfg.Limits.Pending = 2
	require.NoError(t, run(t, cfg).Err)
}

func TestAwaitIgnoresRolesThatNodesAlreadyHave(t *testing.T) {
	var applied []sim.Time
	note := perform(func(c *sim.Control) { applied = append(applied, c.Now()) })
	await := perform(func(c *sim.Control) { c.Await(note) })
	faults := []sim.Fault{sim.Schedule{after(0, await)}}
	run(t, sim.Config{Nodes: 1, New: tickers, Until: at(5), Faults: faults})
	require.Empty(t, applied, "a ticker keeps its role")
	kingdom(t, faults...).Run()
	require.Equal(t, []sim.Time{at(1)}, applied)
}

func TestSupersededEventsDoNotProlongARun(t *testing.T) {
	slow := after(0, sim.Slow{Node: 1, Factor: 1, Work: 1000 * unit})
	writes := acts{init: func(env *sim.Env) {
		env.Persist("k", 1)
		env.Send(1, 1)
	}}
	for name, c := range map[string]struct {
		sender sim.Process
		faults sim.Schedule
	}{
		"a healed job":  {ticking(unit, 1, sendTick), sim.Schedule{slow, after(5, sim.Heal{})}},
		"a crashed job": {ticking(unit, 1, sendTick), sim.Schedule{slow, after(5, sim.Crash{Node: 1})}},
		"a lost write":  {writes, sim.Schedule{after(5, sim.Crash{})}},
	} {
		r := run(t, sim.Config{Nodes: 2, New: cast(c.sender), Disk: sim.LatentDisk{Min: 1000 * unit}, Faults: []sim.Fault{c.faults}})
		require.Equal(t, at(5), r.Now, name)
	}
}

func TestCrashCountsUnsentMessagesAtOnce(t *testing.T) {
	p := ticking(10*unit, 2, func(env *sim.Env, k int) {
		persistTick(env, k)
		sendTick(env, k)
	})
	// The first message leaves at 15, and the second would leave at 25.
	crash := sim.Schedule{after(21, sim.Crash{})}
	w := newWorld(t, sim.Config{Nodes: 2, New: cast(p), Disk: sim.LatentDisk{Min: 5 * unit}, Faults: []sim.Fault{crash}})
	require.NoError(t, w.RunUntil(at(21)))
	require.EqualValues(t, 1, w.Result().Stats.Unsent)
	require.EqualValues(t, 1, w.Run().Stats.Unsent)
}

func TestInjectFromACrashedNodeDoesNotWaitForItsLostMessages(t *testing.T) {
	sender := acts{init: func(env *sim.Env) {
		persistTick(env, 1)
		sendTick(env, 1)
	}}
	var rec recording
	w := newWorld(t, sim.Config{
		Nodes: 2, New: cast(sender), FIFO: true, Disk: sim.LatentDisk{Min: 10 * unit},
		Faults:    []sim.Fault{sim.Schedule{after(5, sim.Crash{})}},
		Observers: []sim.Observer{&rec},
	})
	require.NoError(t, w.RunUntil(at(100)))
	require.NoError(t, w.Inject(0, 1, 2))
	w.Run()
	require.Equal(t, []sim.Time{at(101)}, times(rec.of(sim.Deliver)))
}
