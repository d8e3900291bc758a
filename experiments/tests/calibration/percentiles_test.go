package calibration

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"lightcone/internal/sweep/effect"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/measure"
)

// queueSweep returns a sweep of a percentile of the time in an M/M/1 queue, with independent runs at two points. At the
// second point, all times are longer by a factor.
func queueSweep(r *rand.Rand, seeds int, load, p, factor float64) *runs.Table {
	scales := []float64{1, factor}
	return percentileSweep(seeds, p, func(point int, samples *measure.Samples) {
		stay := 0.0
		for range requests {
			stay = max(0, stay-r.ExpFloat64()/load) + r.ExpFloat64()
			samples.Add(time.Duration(scales[point] * stay * float64(time.Millisecond)))
		}
	})
}

// requests is the number of samples in a run.
const requests = 1000

// percentileSweep returns a sweep of a percentile at two points. run adds the samples of one run.
func percentileSweep(seeds int, p float64, run func(point int, samples *measure.Samples)) *runs.Table {
	t := &runs.Table{
		Factors:  []runs.Factor{{Levels: []runs.Level{{Label: "first"}, {Label: "second"}}}},
		Points:   [][]int{{0}, {1}},
		Measures: []runs.Measure{{Name: "x", Unit: "ms"}},
		Kinds:    []measure.Kind{measure.KindPercentile},
	}
	for point := range t.Points {
		for seed := range uint64(seeds) {
			var samples measure.Samples
			run(point, &samples)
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

// If one request in a hundred is slow, the 99th percentile falls into either mode by chance.
func TestPercentileBetweenTwoModesIsCompared(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(2, uint64(tier.Offset())))
	fast := func() float64 { return 3 + 2*r.Float64() }
	twoModes := func() float64 {
		if r.Float64() < 0.01 {
			return 100 + fast()
		}
		return 4 + fast() // slower than any fast request
	}
	sweeps := tier.Size(20, 300, 1000)
	shareDiffering := func(seeds int, latency ...func() float64) float64 {
		made := 0
		for range sweeps {
			d := percentileSweep(seeds, 0.99, func(point int, samples *measure.Samples) {
				for range requests {
					samples.Add(time.Duration(latency[point]() * float64(time.Millisecond)))
				}
			}).Difference(0, 0, 1)
			made += count(d.Significant())
		}
		t.Logf("%d seeds: %d of %d sweeps", seeds, made, sweeps)
		return float64(made) / float64(sweeps)
	}
	const limit = 0.1 // as for the queue under a light load
	slack := 3 * math.Sqrt(limit*(1-limit)/float64(sweeps))
	for _, seeds := range []int{3, 10} {
		assert.LessOrEqual(t, shareDiffering(seeds, twoModes, twoModes), limit+slack)
		assert.GreaterOrEqual(t, shareDiffering(seeds, twoModes, fast), 0.95)
	}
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
