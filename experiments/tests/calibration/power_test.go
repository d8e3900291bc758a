package calibration

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/internal/sweep/effect"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// The guards against heavy tails must cost next to nothing with normal noise, for which the paired t test is exact.
func TestLightNoiseKeepsThePowerOfTheTTest(t *testing.T) {
	long.Only(t, "thousands of synthetic sweeps")
	t.Parallel()
	sweeps := tier.Size(0, 300, 4000)
	d := scaled("light, 10 % more", 1.1, light, 0)
	for _, seeds := range seedCounts {
		r := rand.New(rand.NewPCG(uint64(seeds), uint64(tier.Offset()+1)))
		critical := distuv.StudentsT{Sigma: 1, Nu: float64(seeds - 1)}.Quantile(0.975)
		var found, byTTest float64
		for range sweeps {
			table := d.table(r, seeds)
			differences := table.Values(1, 0)
			for i, x := range table.Values(0, 0) {
				differences[i] -= x
			}
			mean, deviation := stat.MeanStdDev(differences, nil)
			byTTest += float64(count(mean > critical*deviation/math.Sqrt(float64(seeds))))
			found += float64(count(claimsOf(effect.Of(table, 0)).rises))
		}
		found *= 100 / float64(sweeps)
		byTTest *= 100 / float64(sweeps)
		t.Logf("%d seeds: found in %.1f %%, and by the t test in %.1f %%", seeds, found, byTTest)
		assert.GreaterOrEqual(t, found, byTTest-2, "%d seeds", seeds)
	}
}
