package rerun_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

// ticker sets a timer 4,000 times. The delay of the last one comes from outside the run.
type ticker struct {
	ticks int
	last  func() time.Duration
}

func (p *ticker) Init(env *sim.Env)                         { env.After(1, nil) }
func (p *ticker) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *ticker) Timeout(env *sim.Env, _ any) {
	switch p.ticks++; {
	case p.ticks < 4000:
		env.After(1, nil)
	case p.ticks == 4000:
		env.After(p.last(), nil)
	}
}

func check(t *testing.T, last func() time.Duration) error {
	run := func(o sim.Observer) (rerun.Run, error) {
		cfg := sim.Config{Seed: 7, Nodes: 1, New: func(sim.NodeID) sim.Process { return &ticker{last: last} }}
		if o != nil {
			cfg.Observers = []sim.Observer{o}
		}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		return rerun.Run{Result: w.Run()}, nil
	}
	log := rerun.NewLog()
	first, _ := run(log)
	return rerun.Check(first, log, 1, run)
}

func TestEqualRunsPass(t *testing.T) {
	require.NoError(t, check(t, func() time.Duration { return 5 }))
}

// Startup is one event, and each tick is two: setting the timer and firing it.
func TestADifferenceBeyondTheLogIsLocated(t *testing.T) {
	var runs time.Duration
	m, ok := errors.AsType[*rerun.Mismatch](check(t, func() time.Duration { runs++; return runs }))
	require.True(t, ok)
	require.Equal(t, &rerun.Mismatch{
		Seed: 7, Event: 1 + 2*4000 + 1, One: "at 4µs, n0 sets a timer for 3ns", Other: "at 4µs, n0 sets a timer for 4ns",
	}, m)
}

func TestADifferenceThatDoesNotRecurIsStillReported(t *testing.T) {
	var runs time.Duration
	require.ErrorContains(t, check(t, func() time.Duration { runs++; return min(runs, 2) }), "did not show at which event\n    one run:   has the digest")
}

func TestTheSampleIsSmall(t *testing.T) {
	reruns := func(runs, events uint64) (sum int) {
		for n := range runs {
			sum += rerun.Sample(n, events)
		}
		return sum
	}
	require.Equal(t, 1, reruns(1, 1e6))
	require.LessOrEqual(t, reruns(400, 20_000), 400/50)
	require.LessOrEqual(t, reruns(100_000, 20_000), 100_000/200)
	require.Equal(t, 80, reruns(20, 10), "very short runs are all repeated four times")
}
