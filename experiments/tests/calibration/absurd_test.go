package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/experiments/result"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/measure"
)

// A drawnMetric is a kind of metric with the distribution of its runs.
type drawnMetric struct {
	name string
	kind measure.Kind
	draw func(*rand.Rand) float64
}

func drawnMetrics() []drawnMetric {
	poisson := func(mean float64) func(*rand.Rand) float64 {
		return func(r *rand.Rand) float64 { return distuv.Poisson{Lambda: mean, Src: r}.Rand() }
	}
	return []drawnMetric{
		{"one second", measure.KindDuration, func(*rand.Rand) float64 { return 1 }},
		{"whole seconds", measure.KindDuration, func(r *rand.Rand) float64 { return float64(1 + r.IntN(3)) }},
		{"steady", measure.KindLatency, func(r *rand.Rand) float64 { return 0.002 + 0.0002*r.Float64() }},
		{"exponential", measure.KindDuration, (*rand.Rand).ExpFloat64},
		{"lognormal", measure.KindAmount, func(r *rand.Rand) float64 { return math.Exp(r.NormFloat64() / 2) }},
		{"rare count", measure.KindCount, poisson(0.3)},
		{"count", measure.KindCount, poisson(10)},
		{"coin", measure.KindShare, func(r *rand.Rand) float64 { return float64(r.IntN(20) / 19) }},
		{"small share", measure.KindTimeShare, func(r *rand.Rand) float64 { return 0.001 * r.ExpFloat64() }},
	}
}

// trueStatistics computes each statistic from many runs, without package runs.
func (m drawnMetric) trueStatistics(r *rand.Rand) map[runs.Statistic]float64 {
	xs := make([]float64, 10_000)
	nonzero := 0.
	for i := range xs {
		if xs[i] = m.draw(r); xs[i] != 0 {
			nonzero++
		}
	}
	slices.Sort(xs)
	return map[runs.Statistic]float64{
		runs.Mean: stat.Mean(xs, nil), runs.SD: stat.StdDev(xs, nil), runs.Nonzero: nonzero / float64(len(xs)),
		runs.Median: xs[len(xs)/2], runs.Quantile(0.9): xs[len(xs)*9/10], runs.Quantile(0.1): xs[len(xs)/10],
	}
}

// agreement judges an expectation as the only one of a sweep.
func (m drawnMetric) agreement(values []float64, isRandom bool, s runs.Statistic, e sweepspec.Expectation) result.Agreement {
	t := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "x"}}, Kinds: []measure.Kind{m.kind}}
	for i, x := range values {
		t.Rows = append(t.Rows, runs.Row{Seed: uint64(i), Digest: fmt.Sprint(i), Values: []float64{x}, Random: isRandom})
	}
	e.Value = t.Estimate(0, 0, s, runs.Confidence)
	return sweepspec.AgreementOf(t, 0, s, e, sweepspec.FalseAlarm)
}

func TestAbsurdExpectationsNeverAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(166, uint64(tier.Offset())))
	statistics := []runs.Statistic{runs.Mean, runs.Mean, runs.Median, runs.Quantile(0.9), runs.Quantile(0.1), runs.Nonzero, runs.SD}
	seeds := []int{1, 2, 3, 4, 5, 8, 10, 20, 50, 200}
	var trueOnes, confirmed int
	for _, m := range drawnMetrics() {
		truths := m.trueStatistics(r)
		for range tier.Size(25, 500, 2000) {
			s := statistics[r.IntN(len(statistics))]
			truth := truths[s]
			isRandom := r.IntN(2) == 0
			values := make([]float64, seeds[r.IntN(len(seeds))])
			for i := range values {
				values[i] = m.draw(r)
			}
			about := fmt.Sprintf("%v of %s is %v; random %v; runs %.4g", s, m.name, truth, isRandom, values[:min(len(values), 10)])
			absurd := []sweepspec.Expectation{
				{Expected: 10 * truth}, {Expected: truth / 10}, {Expected: 10 * truth, Bound: sweepspec.AtLeast}, {Expected: truth / 10, Bound: sweepspec.AtMost},
			}
			if truth == 0 {
				continue
			}
			for _, e := range absurd {
				assert.NotEqual(t, result.Agrees, m.agreement(values, isRandom, s, e), "%v%v: %s", e.Bound, e.Expected, about)
			}
			if len(values) == 200 && (s == runs.Mean || s == runs.Median) && m.name != "coin" {
				trueOnes++
				if m.agreement(values, isRandom, s, sweepspec.Expectation{Expected: truth}) == result.Agrees {
					confirmed++
				}
			}

			e := sweepspec.Expectation{Expected: truth * math.Exp(r.NormFloat64()/2), Bound: sweepspec.Bound(r.IntN(3))}
			verdict := m.agreement(values, isRandom, s, e)
			noisy := slices.Clone(values)
			scaled := slices.Clone(values)
			for i := range values {
				noisy[i] *= 1 + 1e-8*r.Float64()
				scaled[i] *= 1001
			}
			if m.name != "coin" && s != runs.SD { // any noise ends a trial's two outcomes, and is all of a constant's deviation
				assert.Equal(t, verdict, m.agreement(noisy, isRandom, s, e), "with noise, %v%v: %s", e.Bound, e.Expected, about)
			}
			if m.kind != measure.KindCount && !m.kind.IsShare() && s != runs.Nonzero { // those have no other unit
				e.Expected *= 1001
				assert.Equal(t, verdict, m.agreement(scaled, isRandom, s, e), "in another unit, %v%v: %s", e.Bound, e.Expected, about)
			}
		}
	}
	t.Logf("200 runs confirm %d of %d true expectations", confirmed, trueOnes)
	require.Greater(t, float64(confirmed), 0.9*float64(trueOnes))
}
