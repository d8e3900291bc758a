package sim_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// endsAt returns a property that ends the run once the given tick is reached.
func endsAt(mode sim.Mode, tick int) sim.Property {
	p := ticks(mode, func(n int) bool { return n >= tick })
	p.Name, p.Ends = "ends", true
	return p
}

func tickers(sim.NodeID) sim.Process { return &ticker{} }

// A property with Ends stops the run at the step at which it first holds. No further step runs, and time does not
// advance.
func TestAPropertyEndsTheRun(t *testing.T) {
	for _, mode := range []sim.Mode{sim.Sometimes, sim.Eventually} {
		w := newWorld(t, sim.Config{Nodes: 1, New: tickers, Until: at(10), Properties: []sim.Property{endsAt(mode, 4)}})
		r := w.Run()
		require.NoError(t, r.Err)
		require.Equal(t, sim.Pass, r.Verdict)
		require.Equal(t, at(4), r.Now)
		require.Equal(t, at(4), r.Properties[0].Time)

		require.False(t, w.Step())
		require.NoError(t, w.RunUntil(at(9)))
		require.Equal(t, at(4), w.Now())
		require.Equal(t, r.Digest, w.Run().Digest)
	}
}

// A world that is run incrementally also stays stopped once a property has ended it.
func TestAnEndedWorldIsOver(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 1, New: tickers, Until: at(10), Properties: []sim.Property{endsAt(sim.Sometimes, 4)}})
	require.NoError(t, w.RunUntil(at(9)))
	require.Equal(t, at(4), w.Now())
	digest := w.Result().Digest
	require.False(t, w.Step())
	require.NoError(t, w.RunUntil(at(9)))
	require.Equal(t, at(4), w.Now())
	require.EqualError(t, w.Act(sim.Crash{}), "sim: the world has ended")
	require.EqualError(t, w.Inject(0, 0, "m"), "sim: the world has ended")
	_, err := w.Fork()
	require.EqualError(t, err, "sim: Fork of an ended world: sim: the world has ended")
	require.Equal(t, digest, w.Result().Digest)
	require.Equal(t, digest, w.Run().Digest)
}

// A property can also end the run during startup, and when the world is driven by Steps.
func TestAPropertyEndsTheStart(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 3, New: tickers, Until: at(10), Properties: []sim.Property{endsAt(sim.Sometimes, 0)}})
	require.Equal(t, uint64(1), w.Steps(100))
	require.Nil(t, w.View().Process(1))
	require.Zero(t, w.Run().Now)
}

// A liveness property that has not held yet fails only if the run reaches its normal end, not if it is ended early. An
// invariant that is violated at the same step at which another property ends the run still counts as violated.
func TestAnEndedRunIsNotBlamed(t *testing.T) {
	never := ticks(sim.Eventually, func(int) bool { return false })
	verdicts := func(p ...sim.Property) string {
		r := run(t, sim.Config{Nodes: 1, New: tickers, Until: at(10), Properties: p})
		return fmt.Sprint(r.Verdict, " ", r.Properties[0].Verdict, " ", r.Properties[1].Verdict)
	}
	require.Equal(t, fmt.Sprint(sim.Unseen, " ", sim.Unseen, " ", sim.Pass), verdicts(never, endsAt(sim.Sometimes, 4)))
	require.Equal(t, fmt.Sprint(sim.Liveness, " ", sim.Liveness, " ", sim.Unseen), verdicts(never, endsAt(sim.Sometimes, 40)))
	falls := ticks(sim.Always, func(n int) bool { return n < 4 })
	require.Equal(t, fmt.Sprint(sim.Violation, " ", sim.Pass, " ", sim.Violation), verdicts(endsAt(sim.Sometimes, 4), falls))
}

// A fork taken before the end reaches the same end independently.
func TestForksEndApart(t *testing.T) {
	w := newWorld(t, sim.Config{Nodes: 1, New: tickers, Until: at(10), Properties: []sim.Property{endsAt(sim.Sometimes, 4)}})
	require.NoError(t, w.RunUntil(at(2)))
	f, err := w.Fork()
	require.NoError(t, err)
	require.Equal(t, at(4), w.Run().Now)
	require.Equal(t, at(2), f.Now())
	require.Equal(t, at(4), f.Run().Now)
}

func TestOnlyWhatMayComeTrueEndsARun(t *testing.T) {
	_, err := sim.New(sim.Config{Nodes: 1, New: tickers, Properties: []sim.Property{endsAt(sim.Always, 4)}})
	require.EqualError(t, err, `sim: Config.Properties[0] ("ends") sets Ends with mode Always, want Sometimes or Eventually`)
}

// badger always shows the same badge.
type badger struct{ acts }

func (badger) Badge() (role, text string) { return "here", "" }
func (b badger) Clone() sim.Process       { return b }

// badges returns an observer that counts BadgeSet events.
func badges(n *int) sim.Observer {
	return sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.BadgeSet {
			*n++
		}
	})
}

// A crash clears the badge, so the node reports it again after recovery even if it is unchanged. A fork inherits the
// current badges.
func TestBadgesAfterACrashAndAFork(t *testing.T) {
	shown, again := 0, 0
	plan := sim.Schedule{{Time: at(2), Action: sim.Crash{}}, {Time: at(3), Action: sim.Recover{}}}
	w := newWorld(t, sim.Config{Nodes: 1, New: each(badger{}), Until: at(9), Faults: []sim.Fault{plan}, Observers: []sim.Observer{badges(&shown)}})
	require.NoError(t, w.RunUntil(at(4)))
	require.Equal(t, 2, shown)
	f, err := w.Fork(badges(&again))
	require.NoError(t, err)
	require.NoError(t, f.Inject(0, 0, "m"))
	require.NoError(t, f.RunUntil(at(6)))
	require.Zero(t, again, "it shows what it showed before")
	require.NoError(t, w.Inject(0, 0, "m"))
	require.NoError(t, w.RunUntil(at(6)))
	require.Equal(t, 2, shown)
}

// A badge change in a fork does not affect the original world.
func TestForksShowBadgesApart(t *testing.T) {
	shown, again := 0, 0
	w := newWorld(t, sim.Config{Nodes: 1, New: tickers, Until: at(9), Observers: []sim.Observer{badges(&shown)}})
	require.NoError(t, w.RunUntil(at(3)))
	require.Equal(t, 2, shown, "0 and 1: a ticker's badge is half its ticks")
	f, err := w.Fork(badges(&again))
	require.NoError(t, err)
	require.NoError(t, f.RunUntil(at(5)))
	require.Equal(t, 1, again)
	require.NoError(t, w.RunUntil(at(5)))
	require.Equal(t, 3, shown)
}
