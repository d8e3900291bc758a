package measure_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// For an autoregressive series with coefficient r and unit variance, the true standard error is sqrt((1+r)/(1-r)/n) in
// the long run, and Series must estimate that. Treating observations as independent would give sqrt(1/n).
func TestSeriesKnowsThatNeighboursAreAlike(t *testing.T) {
	const n, r, runs = 20_000, 0.9, 400
	squares, errors := 0.0, 0.0
	for seed := range uint64(runs) {
		draw := sim.NewRand(seed, sim.ForStudy)
		var s measure.Series
		x := 0.0
		for range n {
			noise := -6.0 // the sum of twelve uniform numbers minus 6 has variance 1
			for range 12 {
				noise += draw.Float64()
			}
			x = r*x + math.Sqrt(1-r*r)*noise
			s.Add(x)
		}
		se, batches := s.Error()
		require.Equal(t, measure.Batches, batches)
		require.Equal(t, n, s.N())
		squares += s.Mean() * s.Mean() / runs
		errors += se * se / runs
	}
	want := (1 + r) / (1 - r) / n
	require.InEpsilon(t, want, squares, 4*math.Sqrt(2.0/runs))
	require.True(t, want < errors && errors < 2*want, "the error is conservative: %v, want a little above %v", errors, want)
}

func TestSeriesOfFew(t *testing.T) {
	var s measure.Series
	require.True(t, math.IsNaN(s.Mean()))
	for i := range 100 {
		se, batches := s.Error()
		require.Equal(t, i >= 16, batches > 0, "after %d", i)
		require.Equal(t, i >= 16, se > 0)
		s.Add(float64(i%2) + float64(i)/1000)
	}
	require.InDelta(t, 0.5495, s.Mean(), 1e-12)
}

// A steadily increasing series has no standard error, however long it is.
func TestSeriesWithATrend(t *testing.T) {
	var s measure.Series
	for i := range 10_000 {
		s.Add(float64(i))
		if i%97 == 0 {
			_, batches := s.Error()
			require.Zero(t, batches, "after %d", i)
		}
	}
}
