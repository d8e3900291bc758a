package calibration

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"lightcone/experiments/internal/effect"
	"lightcone/experiments/runs"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/measure"
)

// queueSweep returns a sweep of a percentile of the time in an M/M/1 queue, with independent runs at two points. At the
// second point, all times are longer by a factor.
func queueSweep(r *rand.Rand, seeds int, load, p, factor float64) *runs.Table {
	const requests = 1000
	t := &runs.Table{
		Factors:  []runs.Factor{{Levels: []runs.Level{{Label: "first"}, {Label: "second"}}}},
		Points:   [][]int{{0}, {1}},
		Measures: []runs.Measure{{Name: "x", Unit: "ms"}},
		Kinds:    []measure.Kind{measure.KindPercentile},
	}
	for point, scale := range []float64{1, factor} {
		for seed := range uint64(seeds) {
			var samples measure.Samples
			stay := 0.0
			for range requests {
				stay = max(0, stay-r.ExpFloat64()/load) + r.ExpFloat64()
				samples.Add(time.Duration(scale * stay * float64(time.Millisecond)))
			}
			t.Rows = append(t.Rows, runs.Row{
				Point:       point,
				Seed:        seed,
				Values:      []float64{float64(samples.Quantile(p)) / float64(time.Millisecond)},
				Percentiles: []runs.Percentile{{Quantile: p, Samples: samples.Pack()}},
			})
		}
	}
	return t
}

func TestComparisonsOfPercentilesKeepTheirRates(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, uint64(tier.Offset()+2)))
	rate := func(seeds int, load, p, factor, limit float64) (percent, slack float64) {
		sweeps, slack := design{levels: layouts[3].levels}.sweepsOf(limit) // as costly as a grid
		made := 0
		for range sweeps {
			made += count(claimsOf(effect.Of(queueSweep(r, seeds, load, p, factor), 0)).either)
		}
		percent = 100 * float64(made) / float64(sweeps)
		t.Logf("%d seeds, load %v, quantile %v, factor %v: %.1f %%", seeds, load, p, factor, percent)
		return percent, slack
	}
	for _, seeds := range seedCounts {
		for _, p := range []float64{0.5, 0.99} {
			for _, c := range []struct{ load, limit float64 }{{0.1, 10}, {0.9, 18}} {
				percent, slack := rate(seeds, c.load, p, 1, c.limit)
				assert.LessOrEqual(t, percent, c.limit+slack)
			}
			percent, slack := rate(seeds, 0.1, p, 2, 70)
			assert.GreaterOrEqual(t, percent, 70-slack)
		}
	}
}
