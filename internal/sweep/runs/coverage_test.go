package runs

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// distribution is a distribution of run values, with its true statistics.
type distribution struct {
	name                string
	draw                func(*rand.Rand) float64
	mean, median, ninth float64 // ninth is the 90th percentile
}

func distributions() []distribution {
	z9 := 1.2815515655446004 // the 90th percentile of the standard normal distribution, from tables
	return []distribution{
		{"normal", (*rand.Rand).NormFloat64, 0, 0, z9},
		{"exponential", (*rand.Rand).ExpFloat64, 1, math.Ln2, math.Log(10)},
		{"lognormal", func(r *rand.Rand) float64 { return math.Exp(0.5 * r.NormFloat64()) }, math.Exp(0.125), 1, math.Exp(0.5 * z9)},
		{"Pareto, 3 moments", func(r *rand.Rand) float64 { return math.Pow(1-r.Float64(), -0.25) }, 4. / 3, math.Pow(0.5, -0.25), math.Pow(0.1, -0.25)},
	}
}

func poisson(r *rand.Rand, mean float64) (k float64) {
	for t := r.ExpFloat64(); t < mean; t += r.ExpFloat64() {
		k++
	}
	return k
}

// coverage requires intervals to contain the true value in 93 to 97 of 100 trials, give or take 3 standard errors. A
// method that is labeled conservative may cover more often. Trials without an interval do not count, and must be few.
func coverage(t *testing.T, truth float64, trial func(*rand.Rand) Estimate) {
	t.Helper()
	trials := long.Size(200, 1000)
	r := rand.New(rand.NewPCG(11, 12))
	hits, known, conservative := 0, 0, true
	for range trials {
		e := trial(r)
		if !e.Known() || e.Low == e.High {
			continue
		}
		known++
		if e.Low <= truth && truth <= e.High {
			hits++
		}
		conservative = conservative && strings.Contains(e.Method, "conservative")
	}
	share, slack := float64(hits)/float64(known), 3*math.Sqrt(0.05*0.95/float64(known))
	require.Greater(t, known, trials*9/10)
	require.Greater(t, share, 0.93-slack)
	if !conservative {
		require.Less(t, share, 0.97+slack)
	}
}

func draws(r *rand.Rand, n int, draw func(*rand.Rand) float64) []float64 {
	xs := make([]float64, n)
	for i := range xs {
		xs[i] = draw(r)
	}
	return xs
}

func TestEveryIntervalOverSeedsCovers(t *testing.T) {
	t.Parallel()
	for _, n := range []int{12, 40} {
		for _, l := range distributions() {
			t.Run(fmt.Sprint(l.name, " ", n), func(t *testing.T) {
				coverage(t, l.mean, func(r *rand.Rand) Estimate { return Mean.Of(draws(r, n, l.draw), Confidence) })
				coverage(t, l.median, func(r *rand.Rand) Estimate { return Median.Of(draws(r, n, l.draw), Confidence) })
				coverage(t, l.ninth, func(r *rand.Rand) Estimate { return Quantile(0.9).Of(draws(r, n, l.draw), Confidence) })
				// Two designs share half of their randomness, and one takes twice as long.
				coverage(t, l.mean, func(r *rand.Rand) Estimate {
					x, y := draws(r, n, l.draw), draws(r, n, l.draw)
					for i := range x {
						y[i] = x[i] + y[i]
					}
					return paired(seeded(x), seeded(y)).Estimate
				})
				coverage(t, l.mean, func(r *rand.Rand) Estimate {
					y := draws(r, n+5, l.draw)
					for i := range y {
						y[i] *= 2
					}
					return unpaired(seeded(draws(r, n, l.draw)), seeded(y)).Estimate
				})
			})
		}
		for _, p := range []float64{0.5, 0.1, 0.01} {
			t.Run(fmt.Sprint("share ", p, " ", n), func(t *testing.T) {
				coverage(t, p, func(r *rand.Rand) Estimate {
					k := 0
					for range n {
						if r.Float64() < p {
							k++
						}
					}
					return Share(k, n, Confidence)
				})
			})
		}
	}
}

// ratioDistribution generates one run's contribution to a ratio.
type ratioDistribution struct {
	name, unit string
	draw       func(r *rand.Rand, slower float64) (part, whole float64)
	truth      func(slower float64) float64
}

func ratioDistributions() []ratioDistribution {
	return []ratioDistribution{
		{"time to failure, one failure a run", "s", func(r *rand.Rand, slower float64) (float64, float64) { return 1, poisson(r, 1/slower) },
			func(slower float64) float64 { return slower }},
		{"latency, five operations a run", "s", func(r *rand.Rand, slower float64) (part, whole float64) {
			whole = poisson(r, 5)
			for range int(whole) {
				part += slower * r.ExpFloat64()
			}
			return part, whole
		}, func(slower float64) float64 { return slower }},
		{"share of 20 operations", "of operations", func(r *rand.Rand, slower float64) (part, whole float64) {
			for range 20 {
				if r.Float64() < 0.2*slower {
					part++
				}
			}
			return part, 20
		}, func(slower float64) float64 { return 0.2 * slower }},
		{"availability, two outages a run", "of the time", func(r *rand.Rand, slower float64) (part, whole float64) {
			for range int(poisson(r, 2)) {
				part += slower * r.ExpFloat64()
			}
			return 100 - part, 100
		}, func(slower float64) float64 { return 1 - 0.02*slower }},
	}
}

// ratioTable returns a table of two designs, with either the same seeds or different ones.
func ratioTable(r *rand.Rand, l ratioDistribution, n int, slower float64, apart uint64) *Table {
	t := &Table{Points: [][]int{{0}, {1}}, Factors: []Factor{{Name: "f", Levels: []Level{{Label: "a"}, {Label: "b"}}}}, Measures: []Measure{{l.name, l.unit}}}
	for point, slower := range []float64{1, slower} {
		for seed := range uint64(n) {
			part, whole := l.draw(r, slower)
			value := part / whole
			if whole == 0 {
				value = math.NaN()
			}
			t.Rows = append(t.Rows, Row{Point: point, Seed: seed + apart*uint64(point), Verdict: "pass", Digest: fmt.Sprintf("%016x", seed), Values: []float64{value},
				Parts: []float64{part}, Wholes: []float64{whole}})
		}
	}
	return t
}

func TestRatiosOfSumsCover(t *testing.T) {
	long.Only(t, "many synthetic sweeps")
	t.Parallel()
	for _, n := range []int{12, 40} {
		for _, l := range ratioDistributions() {
			t.Run(fmt.Sprint(l.name, " ", n), func(t *testing.T) {
				coverage(t, l.truth(1), func(r *rand.Rand) Estimate { return ratioTable(r, l, n, 1, 0).Cell(0, 0).Mean })
				coverage(t, l.truth(1.5)-l.truth(1), func(r *rand.Rand) Estimate { return ratioTable(r, l, n, 1.5, 0).Difference(0, 0, 1).Estimate })
				coverage(t, l.truth(1.5)-l.truth(1), func(r *rand.Rand) Estimate {
					t := ratioTable(r, l, n, 1.5, 1000)
					return between(side{t, 0, 0}, side{t, 1, 0}).Estimate
				})
			})
		}
	}
}

// If runs last half the mean time to failure, averaging per-run estimates gives 0.8 of the true value, because runs
// without a failure are left out.
func TestRunsWithoutAnEventCountForTheirTime(t *testing.T) {
	l := ratioDistribution{"time to failure", "s", func(r *rand.Rand, _ float64) (float64, float64) { return 0.5, poisson(r, 0.5) }, nil}
	table := ratioTable(rand.New(rand.NewPCG(1, 1)), l, 5000, 1, 0)
	c := table.Cell(0, 0)
	require.InDelta(t, 1, c.Mean.Value, 0.1)
	require.True(t, c.Mean.Low < 1 && 1 < c.Mean.High)
	require.Equal(t, 5000, c.Mean.N)
	require.Less(t, c.N, 2500, "the others have no value of their own")
	require.Less(t, Mean.Of(table.Values(0, 0), Confidence).High, 0.6)
	require.Equal(t, 2500.0, c.Part)
	require.InDelta(t, c.Part/c.Whole, c.Mean.Value, 1e-12)
}
