package reliability_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// designs samples the downtime of two designs under the same n faults. The second has a tenth less.
func designs(r *rand.Rand, n int) (a, b []float64) {
	for _, x := range exponentials(r, n, 10) {
		a = append(a, x+r.NormFloat64()/10+1)
		b = append(b, .9*x+r.NormFloat64()/10+1)
	}
	return a, b
}

func TestCoverageOfComparisons(t *testing.T) {
	testCoverage(t, []covering{
		{name: "Paired", truth: 1, make: func(r *rand.Rand) reliability.Estimate {
			a, b := designs(r, 200)
			return reliability.Paired(a, b, level)
		}},
	})
}

// Common random numbers detect a 10% difference that independent runs miss.
func TestCommonRandomNumbers(t *testing.T) {
	a, b := designs(rand.New(rand.NewPCG(1, 1)), 200)
	_, other := designs(rand.New(rand.NewPCG(2, 2)), 200)
	paired, unpaired := reliability.Paired(a, b, level), reliability.Paired(a, other, level)
	require.Greater(t, paired.Low, 0.)
	require.True(t, unpaired.Covers(0), unpaired)
	require.Less(t, 5*(paired.High-paired.Low), unpaired.High-unpaired.Low)
}
