package explore_test

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// These are values of Untimed.FoundIn.
const (
	inSample = "random runs"
	withTies = "any order with ties"
)

// forbid returns the invariant that something does not happen.
func forbid(what string, happens func(sim.View) bool) sim.Property {
	return sim.Property{Name: "never " + what, Check: func(v sim.View) error {
		if happens(v) {
			return errors.New("it has happened")
		}
		return nil
	}}
}

// engineFails reports whether one of 200 ordinary runs fails within ten seconds.
func engineFails(t *testing.T, cfg sim.Config) bool {
	cfg.Until = sim.Time(10 * time.Second)
	for cfg.Seed = range 200 {
		w, err := sim.New(cfg)
		require.NoError(t, err)
		w.Run()
		if w.Err() != nil {
			return true
		}
	}
	return false
}

// hiddenTally hides a field that it acts on, so the search takes its deliveries to change nothing.
type hiddenTally struct {
	votes int `explore:"-"`
}

func (h *hiddenTally) Init(env *sim.Env)                         { env.Broadcast("vote") }
func (h *hiddenTally) Timeout(*sim.Env, any)                     {}
func (h *hiddenTally) Receive(*sim.Env, sim.NodeID, sim.Message) { h.votes++ }

func TestSampleInjectsExactlyTheBudgetedFaults(t *testing.T) {
	cfg := world(2, hiddenTally{}, forbid("a second vote", func(v sim.View) bool {
		h, up := v.Process(0).(*hiddenTally)
		return up && h.votes > 1
	}))
	r := search(t, cfg, untimedSearch)
	require.NoError(t, r.Err())
	require.Empty(t, r.Untimed.BeyondBounds)

	for _, budget := range []explore.Budget{{Crashes: 1}, {Duplicates: 1}} {
		for _, fifo := range []bool{false, true} {
			r = search(t, cfg, explore.Options{Untimed: true, Budget: budget, FIFO: fifo, Bounds: explore.Bounds{Timeouts: 1}})
			require.Equal(t, sim.Violation, r.Verdict)
			require.Equal(t, inSample, r.Untimed.FoundIn)
			require.False(t, r.Exhaustive)
			require.NotNil(t, r.Run)
		}
	}
}

func TestSampleUsesOtherSeeds(t *testing.T) {
	cfg := world(2, usurper{}, forbid("seed 3", func(v sim.View) bool { return v.Seed() == 3 }))
	r := search(t, cfg, untimedSearch)
	require.Equal(t, sim.Violation, r.Verdict)
	require.ErrorContains(t, r.Err(), "engine with seed 3")
}

func TestFailureBeyondTheBoundsIsAViolation(t *testing.T) {
	for _, o := range []explore.Options{
		{Untimed: true, Unreduced: true, Bounds: explore.Bounds{Timeouts: 4}},
		{Untimed: true, Timers: map[string]int{"heartbeat": 4}},
	} {
		r := search(t, heartbeats(-1, 5), o)
		require.Equal(t, sim.Violation, r.Verdict)
		require.NotNil(t, r.Run)
		require.Contains(t, r.Untimed.BeyondBounds, "5 timeouts")
	}
}

// t.Fatal and testify's require end with runtime.Goexit.
func TestGoexitEndsTheSearchAtOnce(t *testing.T) {
	calls := 0
	fatal := func() {
		calls++
		runtime.Goexit()
	}
	for name, cfg := range map[string]sim.Config{
		"handler": onTimeout(func(*actor, *sim.Env) { fatal() }),
		"script":  {Nodes: 1, New: func(sim.NodeID) sim.Process { return sim.Script(func(*sim.Line) { fatal() }) }},
		"property": world(2, usurper{}, forbid("fatal", func(sim.View) bool {
			fatal()
			return false
		})),
		"sample": world(2, usurper{}, forbid("fatal", func(v sim.View) bool {
			if v.Seed() > 0 {
				fatal()
			}
			return false
		})),
	} {
		calls = 0
		hasReturned := false
		done := make(chan struct{})
		go func() {
			defer close(done)
			_, _ = explore.Search(cfg, untimedSearch)
			hasReturned = true
		}()
		<-done
		require.False(t, hasReturned, name)
		require.Equal(t, 1, calls, name)
	}
}
