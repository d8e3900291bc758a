package reliability_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// Single errors in very many runs are a Poisson count. Garwood's limits for a count of 2 are 0.242 and 7.225.
func TestGammaIntervalOfSingleErrorsIsPoisson(t *testing.T) {
	const runs, operations = 10_000, 100
	whole := slices.Repeat([]float64{operations}, runs)
	failed := make([]float64, runs)
	failed[0] = 1
	failed[1] = 1
	served := slices.Clone(whole)
	served[0]--
	served[1]--

	check := func(low, high float64) {
		t.Helper()
		require.InEpsilon(t, 0.242, low*runs*operations, 0.002)
		require.InEpsilon(t, 7.225, high*runs*operations, 0.002)
	}
	errors := reliability.Sums{Part: failed, Whole: whole, Share: true}
	e := errors.Skewed(2, 0.95)
	check(e.Low, e.High)
	e = reliability.Sums{Part: served, Whole: whole, Share: true}.Skewed(2, 0.95)
	check(1-e.High, 1-e.Low)
	e = reliability.Sums{Part: failed, Whole: whole, Nines: true}.Skewed(2, 0.95)
	check(math.Pow(10, -e.High), math.Pow(10, -e.Low))

	require.True(t, math.IsNaN(errors.Skewed(1, 0.95).High))
}

func TestGammaIntervalGrowsWithTheLevel(t *testing.T) {
	for _, parts := range [][]float64{{1e-9, 50}, {1, 1, 50}, {40, 60}, {0, 100, 100}, {30, 30 + 1e-7, 30}} {
		s := reliability.Sums{Part: parts, Whole: slices.Repeat([]float64{100}, len(parts)), Share: true}
		low, high := s.Value(), s.Value()
		for _, level := range []float64{0.8, 0.95, 0.999, 0.999999} {
			e := s.Skewed(2, level)
			require.True(t, 0 <= e.Low && e.Low <= low && high <= e.High && e.High <= 1, "%v: %+v", parts, e)
			low, high = e.Low, e.High
		}
	}
}

// A run without an event adds nothing to a mean over events, such as the duration of a takeover.
func TestGammaIntervalCoversAMeanOverFewEvents(t *testing.T) {
	const sweeps = 1000
	r := rand.New(rand.NewPCG(1, 2))
	for _, events := range []int{3, 5, 10} {
		covered := 0
		for range sweeps {
			s := reliability.Sums{Part: make([]float64, 30), Whole: make([]float64, 30)}
			for i := range events {
				s.Part[i] = r.ExpFloat64()
				s.Whole[i] = 1
			}
			if s.Skewed(events, 0.95).Covers(1) {
				covered++
			}
		}
		t.Logf("%d events: %d of %d", events, covered, sweeps)
		require.GreaterOrEqual(t, covered, 930)
	}
}
