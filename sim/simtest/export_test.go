package simtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// FirstFailure runs the seeds of a hunt until one fails or a budget is used up, and does not minimize. It returns the failure, or
// "", and what the runs have counted toward the budget.
func FirstFailure(t *testing.T, cfg sim.Config, o HuntOptions, budget uint64) (failure string, spent uint64) {
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, o, harness.Request{})
	require.NoError(t, err)
	var tally search.Tally
	for tried := range h.search().Seeds(t.Context(), h.seeds()) {
		require.NoError(t, tried.Err)
		require.Nil(t, tried.Mismatch)
		tally.Add(tried.Seed, tried.Outcome, nil)
		if tried.Outcome.Symptom != "" {
			return attemptOf(tried.Outcome).failure(), work(&tally)
		}
		if work(&tally) >= budget {
			break
		}
	}
	return "", work(&tally)
}
