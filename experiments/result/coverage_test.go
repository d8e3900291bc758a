package result

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// coverage counts the reported confidence intervals, and how many of them contain the true value.
type coverage struct {
	given, covered int
	width          float64
}

func (c *coverage) add(low, high, truth float64) {
	if !math.IsNaN(low) {
		c.given, c.width = c.given+1, c.width+(high-low)/truth
		if low <= truth && truth <= high {
			c.covered++
		}
	}
}

func (c coverage) String() string {
	return fmt.Sprintf("%d of %d cover, %.0f %% wide", c.covered, c.given, 100*c.width/float64(max(1, c.given)))
}

// check requires 93 % of the reported intervals to contain the true value, within one standard error of the count. If
// very few are reported, 2 trials in 100 may miss.
func (c coverage) check(t *testing.T, trials int, what string) {
	misses := 0.07 * float64(c.given)
	assert.LessOrEqual(t, float64(c.given-c.covered), max(misses+math.Sqrt(0.93*misses), 0.02*float64(trials)), "%s: %v", what, c)
}

// memory returns roughly how many successive customers of an M/M/1 queue are worth one independent observation.
func memory(load float64) float64 { return math.Pow((1+load)/(1-load), 2) }

// The response time of an M/M/1 queue is exponential. A confidence interval from a single run either covers the mean or
// percentile, or is omitted. Long runs have intervals, and short runs do not.
func TestIntervalsWithinARunCover(t *testing.T) {
	trials, loads, lengths := long.Size(100, 400), []float64{0.6}, []float64{3, 50, 600}
	if tier.IsFull() {
		loads = []float64{0.6, 0.9, 0.95}
		lengths = []float64{3, 6, 12, 25, 50, 100, 200, 600}
	}
	for _, load := range loads {
		for _, length := range lengths {
			var mean, median, tail coverage
			n, truth := int(length*memory(load)), 1/(1-load)
			for seed := range uint64(trials) {
				l := meter.LatenciesOf(queueWaits(rand.New(rand.NewPCG(seed, uint64(n))), n, load))
				m, series := WithinRun(l.Mean()), l.Dependence()
				mean.add(m.Low, m.High, truth)
				assert.Equal(t, math.IsNaN(m.Low), m.TooShort)
				for p, c := range map[float64]*coverage{0.5: &median, 0.99: &tail} {
					m = PlainMeasure("", "ms", 0, n)
					m.Quantile = p
					m = LatencyWithin(m, &l, series)
					c.add(m.Low, m.High, -truth*math.Log(1-p))
				}
			}
			what := fmt.Sprintf("load %v, %d requests", load, n)
			t.Logf("%s: mean %v; median %v; p99 %v", what, mean, median, tail)
			for name, c := range map[string]coverage{"mean": mean, "median": median, "p99": tail} {
				c.check(t, trials, what+", "+name)
				if length == 600 {
					assert.GreaterOrEqual(t, c.given, trials*93/100, "%s, %s", what, name)
					assert.Less(t, c.width/float64(c.given), 1.0, "%s, %s", what, name)
				}
			}
		}
	}
}

// Over a sweep, the confidence intervals of the mean and of pooled percentiles have the stated coverage, even if each
// run is far too short for its own interval.
func TestIntervalsOverASweepCover(t *testing.T) {
	trials := tier.Size(100, 400, 2000) // the full tier has so many counts that a small sample would fail by chance
	loads := []float64{0.6}
	lengths := []float64{4}
	seeds := []int{100}
	if tier.IsFull() {
		loads = []float64{0.6, 0.9, 0.95}
		lengths = []float64{3, 30}
		seeds = []int{3, 5, 10, 20, 100}
	}
	for _, load := range loads {
		for _, length := range lengths {
			for _, k := range seeds {
				if length > 4 && k > 20 {
					continue
				}
				var mean, median, tail, naive coverage
				n, truth := int(length*memory(load)), 1/(1-load)
				for trial := range uint64(trials) {
					table := sweptQueue(rand.New(rand.NewPCG(trial, uint64(n*k))), k, n, load)
					for m, c := range []*coverage{&mean, &median, &tail} {
						e := table.Estimate(0, m, runs.Mean, runs.Confidence)
						c.add(e.Low, e.High, truth*[]float64{1, math.Ln2, math.Log(100)}[m])
					}
					e := runs.Mean.Of(table.Values(0, 2), runs.Confidence)
					naive.add(e.Low, e.High, truth*math.Log(100))
				}
				what := fmt.Sprintf("load %v, %d runs of %d requests", load, k, n)
				t.Logf("%s: mean %v; median %v; p99 %v", what, mean, median, tail)
				for name, c := range map[string]coverage{"mean": mean, "median": median, "p99": tail} {
					c.check(t, trials, what+", "+name)
					if k >= 20 {
						assert.Equal(t, trials, c.given, "%s, %s", what, name)
					}
				}
				if k == 100 {
					assert.Less(t, naive.covered, trials/10, "the mean of each run's p99 is too low")
				}
			}
		}
	}
}

// sweptQueue returns a table of k runs with n customers each, and their mean, median and p99.
func sweptQueue(r *rand.Rand, k, n int, load float64) *runs.Table {
	t := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: meter.MeanName, Unit: "ms"}, {Name: meter.MedianName}, {Name: meter.TailName}}}
	for seed := range uint64(k) {
		var s measure.Samples
		for _, d := range queueWaits(r, n, load) {
			s.Add(d)
		}
		none, packed := math.NaN(), s.Pack()
		t.Rows = append(t.Rows, runs.Row{Seed: seed,
			Values: []float64{s.Sum / 1e6 / float64(n), declare.Percentile("", 0.5, &s).Value, declare.Percentile("", 0.99, &s).Value},
			Parts:  []float64{s.Sum / 1e6, none, none}, Wholes: []float64{float64(n), none, none},
			Percentiles: []runs.Percentile{{}, {Quantile: 0.5, Samples: packed}, {Quantile: 0.99, Samples: packed}}})
	}
	return t
}
