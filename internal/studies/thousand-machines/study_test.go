package thousandmachines

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// This test checks the mean and mean square of the number of machines per failure event against a direct calculation,
// along with the share of failures that come in batches.
func TestBatchMoments(t *testing.T) {
	mean, square := batches(.2, 3) // sizes 2 and 3
	often := (mean - 1) / 1.5
	require.InEpsilon(t, .2, often*2.5/mean, 1e-12)
	require.InEpsilon(t, often*6.5+1-often, square, 1e-12)
}

// Poisson counts pass the goodness-of-fit test, and other counts fail it.
func TestPoissonFit(t *testing.T) {
	r := sim.NewRand(1, sim.ForStudy)
	even, odd := make([]float64, 4000), make([]float64, 4000)
	for i := range even {
		for range 3000 { // binomial counts, which are close enough to Poisson
			if r.Bool(.001) {
				even[i]++
			}
		}
		odd[i] = 2 * float64(r.IntN(4))
	}
	_, p := poissonFit(even, 3)
	require.Greater(t, p, .001)
	_, p = poissonFit(odd, 3)
	require.Less(t, p, 1e-6)
}
