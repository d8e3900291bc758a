package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/experiments/result"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/measure"
)

// This file checks what a sweep claims about a share of errors that come in bursts of known sizes.

const (
	burstRuns       = 30
	burstOperations = 100_000
)

// burstModel is a distribution of the errors in a burst.
type burstModel struct {
	name string
	mean float64
	size func(r *rand.Rand) float64
	// mostFalse is the highest share of the sweeps that may meet a bound of half the truth.
	mostFalse float64
}

var burstModels = []burstModel{
	{"one", 1, func(*rand.Rand) float64 { return 1 }, 0.025},
	{"exponential, 20", 20, func(r *rand.Rand) float64 { return 20 * r.ExpFloat64() }, 0.025},
	{"1 in 20 is 100", 5.95, func(r *rand.Rand) float64 { return 1 + 99*float64(count(r.IntN(20) == 0)) }, 0.07},
	{"lognormal, sigma 2", 5 * math.Exp(2), func(r *rand.Rand) float64 { return 5 * math.Exp(2*r.NormFloat64()) }, 0.2},
	// Some model defeats any allowance.
	{"1 in 200 is 10,000", 50.995, func(r *rand.Rand) float64 { return 1 + 9999*float64(count(r.IntN(200) == 0)) }, 1},
}

// errors samples one run of a sweep that expects some bursts.
func (m burstModel) errors(r *rand.Rand, bursts float64) float64 {
	total := 0.0
	for range int(events(r, bursts, burstRuns)) {
		total += m.size(r)
	}
	return min(total, burstOperations)
}

func (m burstModel) table(r *rand.Rand, bursts float64) *runs.Table {
	t := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "errors"}}, Kinds: []measure.Kind{measure.KindShare}}
	for seed := range burstRuns {
		errors := m.errors(r, bursts)
		t.Rows = append(t.Rows, runs.Row{
			Seed:   uint64(seed),
			Values: []float64{errors / burstOperations},
			Parts:  []float64{errors},
			Wholes: []float64{burstOperations},
		})
	}
	return t
}

// mayMeet reports whether the runs confirm an upper bound. A goal is met only if they do.
func mayMeet(t *runs.Table, bound float64) bool {
	e := sweepspec.Expectation{Value: t.Estimate(0, 0, runs.Mean, runs.Confidence), Bound: sweepspec.AtMost, Expected: bound}
	isOutside := e.Value.Value > bound || e.Value.High > bound
	return !isOutside && sweepspec.AgreementOf(t, 0, runs.Mean, e, 1-runs.Confidence) == result.Agrees
}

func TestBoundsOnRareSharesAllowForLargerBursts(t *testing.T) {
	long.Only(t, "thousands of synthetic sweeps")
	t.Parallel()
	sweeps := tier.Size(0, 100, 4000)
	for i, m := range burstModels {
		rates := map[float64][]string{}
		for _, bursts := range []float64{2, 5, 10, 20, 30, 45, 60} {
			r := rand.New(rand.NewPCG(uint64(100*i)+uint64(bursts), uint64(tier.Offset()+1)))
			truth := bursts * m.mean / burstRuns / burstOperations
			met := map[float64]int{}
			for range sweeps {
				table := m.table(r, bursts)
				for _, factor := range []float64{0.5, 3, 10} {
					met[factor] += count(mayMeet(table, factor*truth))
				}
			}
			most := int(m.mostFalse * float64(sweeps))
			if m.mostFalse < 1 && (!tier.IsFull() || hasNewSeeds()) {
				most = maxByChance(sweeps, m.mostFalse)
			}
			assert.LessOrEqual(t, met[0.5], most, "%s, %v bursts", m.name, bursts)
			if m.mean == 1 && bursts >= 20 { // enough single errors must still meet a loose bound
				assert.GreaterOrEqual(t, met[10], sweeps*90/100, "%s, %v bursts", m.name, bursts)
			}
			for factor, n := range met {
				rates[factor] = append(rates[factor], fmt.Sprintf("%.1f", 100*float64(n)/float64(sweeps)))
			}
		}
		t.Logf("%s: half the truth is met in %v %%, three times in %v, and ten times in %v", m.name, rates[0.5], rates[3], rates[10])
	}
}

// The interval of a rare share claims only the mean with no run counted as worse than the worst seen, and a limit to
// the share of worse runs.
func TestRareSharesCoverWhatTheyClaim(t *testing.T) {
	long.Only(t, "thousands of synthetic sweeps")
	t.Parallel()
	sweeps := tier.Size(0, 50, 1000)
	const population = 30_000
	for i, m := range burstModels {
		for _, bursts := range []float64{2, 5, 10} {
			r := rand.New(rand.NewPCG(uint64(100*i)+uint64(bursts), uint64(tier.Offset()+2)))
			var withErrors []float64
			for range population {
				if errors := m.errors(r, bursts); errors > 0 {
					withErrors = append(withErrors, errors)
				}
			}
			truth := bursts * m.mean / burstRuns / burstOperations
			var printed, missesTruth, missesCapped, missesWorse int
			for printed < sweeps {
				table := m.table(r, bursts)
				e := table.Estimate(0, 0, runs.Mean, runs.Confidence)
				seen, isRare := table.RareShare(0, 0)
				if !isRare || seen.Worst == 0 || !e.Known() {
					continue
				}
				var capped, worse float64
				for _, errors := range withErrors {
					capped += min(errors, seen.Worst) / population / burstOperations
					worse += float64(count(errors > seen.Worst)) / population
				}
				printed++
				missesTruth += count(truth < e.Low || truth > e.High)
				missesCapped += count(capped < e.Low || capped > e.High)
				missesWorse += count(worse > runs.UnseenShare(burstRuns))
			}
			right := func(misses int) float64 { return 100 - 100*float64(misses)/float64(sweeps) }
			t.Logf("%s, %v bursts: the interval has the true share in %.1f %%, and the capped one in %.1f %%; worse runs are as few as claimed in %.1f %%",
				m.name, bursts, right(missesTruth), right(missesCapped), right(missesWorse))
			assert.LessOrEqual(t, missesCapped, maxByChance(sweeps, 0.05), "%s, %v bursts", m.name, bursts)
			assert.LessOrEqual(t, missesWorse, maxByChance(sweeps, 0.05), "%s, %v bursts", m.name, bursts)
		}
	}
}
