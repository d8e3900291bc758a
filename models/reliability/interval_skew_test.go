package reliability_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// For a skewed sample, the confidence interval is longer on the side of the tail. For a symmetric sample, it equals
// Student's interval.
func TestSkewedMean(t *testing.T) {
	symmetric := []float64{1, 2, 3, 4, 5, 6, 7}
	require.Equal(t, reliability.Student(symmetric, 0.95), reliability.SkewedMean(symmetric, 0.95))
	tailed := []float64{1, 1, 1, 2, 2, 3, 12}
	s, e := reliability.Student(tailed, 0.95), reliability.SkewedMean(tailed, 0.95)
	require.Greater(t, e.High, s.High)
	require.LessOrEqual(t, e.High-e.Value, 2*(s.High-s.Value)+1e-9)
	require.Equal(t, s.Low, e.Low)
	for i := range tailed {
		tailed[i] *= -1
	}
	mirrored := reliability.SkewedMean(tailed, 0.95)
	require.InDeltaSlice(t, []float64{-e.High, -e.Low}, []float64{mirrored.Low, mirrored.High}, 1e-9)
	require.Equal(t, "Student, for values near a normal law", reliability.SkewedMean(tailed[:4:4], 0.95).Method)
}

// If every denominator is 1, the jackknife of a ratio reduces to the jackknife of a mean, whose pseudo-values are the
// observations.
func TestPseudoValuesOfAMean(t *testing.T) {
	s := reliability.Sums{Part: []float64{3, 1, 4, 1, 5}, Whole: []float64{1, 1, 1, 1, 1}}
	require.InDeltaSlice(t, s.Part, s.Pseudo(), 1e-12)
	require.InDelta(t, 2.8, s.Value(), 1e-12)
	var tally reliability.Tally
	for _, x := range s.Part {
		tally.Add(x)
	}
	require.InDelta(t, tally.StandardError(), s.StandardError(), 1e-12)
}

func TestRatiosWithoutAnInterval(t *testing.T) {
	for name, s := range map[string]reliability.Sums{
		"no run":              {},
		"one run":             {Part: []float64{1}, Whole: []float64{2}},
		"no failure":          {Part: []float64{10, 20}, Whole: []float64{0, 0}},
		"all failures in one": {Part: []float64{10, 20, 5}, Whole: []float64{0, 3, 0}},
	} {
		e := s.Estimate(0.95)
		require.True(t, math.IsNaN(e.Low) && math.IsNaN(e.High), "%s: %+v", name, e)
	}
	same := reliability.Sums{Part: []float64{1, 2}, Whole: []float64{10, 20}}.Estimate(0.95)
	require.Equal(t, []float64{0.1, 0.1, 0.1}, []float64{same.Value, same.Low, same.High})
}
