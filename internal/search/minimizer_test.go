package search

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// screened is a Screener whose two steps have their own outcomes.
type screened struct {
	fake
	screen    fake
	described *atomic.Int64
}

func (s screened) Screen(ctx context.Context, t Trial) (*Outcome, error) { return s.screen.Run(ctx, t) }

func (s screened) Describe(ctx context.Context, t Trial) (*Outcome, error) {
	s.described.Add(1)
	return s.Run(ctx, t)
}

func TestOnlyTheFullRunDecidesAScreenedCandidate(t *testing.T) {
	var described []int64
	for _, workers := range []int{1, 2, 7} {
		system := screened{fake: failsWith(3, 17, 30), screen: failsWith(3, 17), described: &atomic.Int64{}}
		m, err := (&Search{System: system, Workers: workers}).Minimize(t.Context(), crashes(40), "broken", Limits{})
		require.NoError(t, err)
		require.Equal(t, []sim.NodeID{3, 17, 30}, crashed(m.Best.Trial.Faults))
		described = append(described, system.described.Load())
	}
	require.Positive(t, described[0])
	require.Len(t, slices.Compact(described), 1, "no worker makes a full run that turns out to be needless")
}

func TestImpatientMinimizingSkipsOnlyCostlyRetries(t *testing.T) {
	// minimize also returns the trials that it has run. No fault can be removed, so all retries are in vain.
	minimize := func(events uint64, isImpatient bool) (*Minimized, []Trial) {
		const faults = 16
		var trials []Trial
		system := fake{traits: Traits{Reseed: true}, run: func(trial Trial) *Outcome {
			trials = append(trials, trial)
			return failedIf(len(trial.Faults) == faults, &Outcome{Faults: trial.Faults, Events: events})
		}}
		limits := Limits{Budget: 10_000, IsFrugal: true, IsImpatient: isImpatient}
		m, err := (&Search{System: system, Workers: 1}).Minimize(t.Context(), crashes(faults), "broken", limits)
		require.NoError(t, err)
		return m, trials
	}
	for _, c := range []struct {
		name   string
		events uint64
		skips  bool
	}{
		{"cheap rounds", 10, false},
		{"costly rounds", 3000, true},
		{"runs of unknown cost", 6000, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			patient, all := minimize(c.events, false)
			impatient, fewer := minimize(c.events, true)
			require.Equal(t, patient.Best, impatient.Best)
			require.Equal(t, c.skips, impatient.Runs < patient.Runs)
			const last = 100
			require.Equal(t, all[len(all)-last:], fewer[len(fewer)-last:], "the later passes keep their seeds")
		})
	}
}
