package sim_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// metronome counts the beats of a timer.
type metronome struct{ beats int }

func (m *metronome) Init(env *sim.Env)                         { env.After(time.Millisecond, "beat") }
func (m *metronome) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (m *metronome) Timeout(env *sim.Env, _ any)               { m.beats++; env.After(time.Millisecond, "beat") }
func (m *metronome) Clone() sim.Process                        { c := *m; return &c }

func beating(f func(sim.Time, uint64) error, until sim.Time) sim.Config {
	return sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &metronome{} }, Until: until, Meanwhile: f}
}

// Config.Meanwhile is told of the run's progress and cannot affect the run, except by ending it.
func TestMeanwhile(t *testing.T) {
	const until = sim.Time(300 * time.Second) // 300,000 events
	run := func(f func(sim.Time, uint64) error) *sim.Result {
		w, err := sim.New(beating(f, until))
		require.NoError(t, err)
		return w.Run()
	}
	alone := run(nil)
	var seen []uint64
	watched := run(func(now sim.Time, events uint64) error {
		require.Equal(t, sim.Time(events)*sim.Time(time.Millisecond), now)
		seen = append(seen, events)
		return nil
	})
	require.Equal(t, alone, watched)
	require.Greater(t, len(seen), 2)
	require.IsIncreasing(t, seen)

	enough := errors.New("no room")
	r := run(func(sim.Time, uint64) error { return enough })
	require.Equal(t, sim.LimitReached, r.Verdict)
	require.ErrorIs(t, r.Err, enough)
	require.ErrorContains(t, r.Err, "limit reached: no room")
	require.Equal(t, seen[0], r.Events)
}

// The event limit is exact even if Meanwhile is set, and a fork does not inherit Meanwhile.
func TestMeanwhileAndLimits(t *testing.T) {
	looks := 0
	cfg := beating(func(sim.Time, uint64) error { looks++; return nil }, 0)
	cfg.Limits.Events = 100_000
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	f, err := w.Fork()
	require.NoError(t, err)
	r := f.Run()
	require.Zero(t, looks)
	require.EqualValues(t, 100_000, r.Events)
	r = w.Run()
	require.Equal(t, 1, looks)
	require.EqualValues(t, 100_000, r.Events)
	require.Equal(t, sim.LimitReached, r.Verdict)
}
