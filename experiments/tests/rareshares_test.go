package tests

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/sim/measure"
)

// Two of 737 reads are stale, in different runs. The Poisson limits of that count are 0.033 and 0.98 %, and 1,600 seeds
// give 0.41 %.
func TestTwoStaleReadsGetAUsefulInterval(t *testing.T) {
	text, err := os.ReadFile("testdata/statistics/rare-interval.yaml")
	require.NoError(t, err)
	w, mean, _ := sweepText(t, string(text))
	cell := w.Table.Cell(0, 0)
	require.Equal(t, 2.0, cell.Part)
	assert.InEpsilon(t, 0.242/cell.Whole, mean.Low, 0.4)
	assert.InEpsilon(t, 7.225/cell.Whole, mean.High, 0.05)
	assertCovers(t, mean, 0.0041)
}

// One server is down for 10 s of every 200. Seven lose little more than their elections, and one run has no outage.
func TestOneRunWithoutAnOutageDoesNotHideADifference(t *testing.T) {
	long.Only(t, "simulates ten hours of Raft")
	w, findings := comparisonInput(t, "disjoint-but-too-few")
	assert.Regexp(t, `rises from 9[\d.]+ % to 99\.\d+ % as nodes goes from 1 to 7`, findings)
	assert.Regexp(t, `the lowest value is 9[\d.]+ %, at nodes=2`, findings)
	assert.NotContains(t, findings, "too few")
	assertCovers(t, w.Table.Difference(0, 0, 5).Estimate, 10.0/200)
	assert.Negative(t, w.Table.Difference(0, 0, 1).High)
}

func TestFewOutagesGetAnIntervalWithANote(t *testing.T) {
	w, mean, _ := sweepText(t, pair+"seeds: 200\nmetrics: [unavailability]\nexpect: [{metric: unavailability, at-most: 0.001}]")
	require.Equal(t, runs.ReasonFewEvents, mean.Reason)
	assertCovers(t, mean, pairUnavailability)
	assert.Less(t, mean.High, 0.001)
	assert.Equal(t, sweepspec.Undecidable, w.Expectations[0].Finding())
	files, err := w.ResultFiles()
	require.NoError(t, err)
	report := slices.IndexFunc(files, func(f result.File) bool { return f.Name == "report.md" })
	assert.Contains(t, string(files[report].Data), "the worst of 200 runs had")
	assert.Contains(t, string(files[report].Data), "up to 1.5 % of all runs may be worse", "by the rule of three")
}

// singleErrors samples a sweep of 30 runs with errors in two to ten of them. A run has one error with probability p.
func singleErrors(r *rand.Rand, p, operations float64) *runs.Table {
	for {
		t := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "errors"}}, Kinds: []measure.Kind{measure.KindShare}}
		total := 0.0
		for seed := range 30 {
			errors := 0.0
			if r.Float64() < p {
				errors = 1
			}
			total += errors
			t.Rows = append(t.Rows, runs.Row{
				Seed:   uint64(seed),
				Digest: fmt.Sprintf("%016x", seed),
				Values: []float64{errors / operations},
				Parts:  []float64{errors},
				Wholes: []float64{operations},
			})
		}
		if 2 <= total && total <= 10 {
			return t
		}
	}
}

func TestSingleErrorsInFewRunsDecideBounds(t *testing.T) {
	const sweeps, operations = 100, 1000
	r := rand.New(rand.NewPCG(1, 2))
	for _, expectedErrors := range []float64{2, 3, 5, 8, 10} {
		rate := expectedErrors / 30 / operations
		var factors []float64
		var loose, tight int
		for range sweeps {
			table := singleErrors(r, expectedErrors/30, operations)
			mean := table.Estimate(0, 0, runs.Mean, runs.Confidence)
			require.True(t, mean.Known())
			factors = append(factors, mean.High/mean.Value)
			agrees := func(bound float64) bool {
				e := sweepspec.Expectation{Value: mean, Bound: sweepspec.AtMost, Expected: bound}
				return sweepspec.AgreementOf(table, 0, runs.Mean, e, sweepspec.FalseAlarm) == result.Agrees
			}
			if agrees(30 * rate) {
				loose++
			}
			if agrees(rate / 2) {
				tight++
			}
		}
		slices.Sort(factors)
		median := factors[sweeps/2]
		t.Logf("%v errors expected: upper limit %.2f times the estimate; 30 times the rate agrees in %d, half in %d", expectedErrors, median, loose, tight)
		assert.Less(t, median, 5.0)
		assert.GreaterOrEqual(t, loose, 90)
		assert.LessOrEqual(t, tight, 5)
	}
}
