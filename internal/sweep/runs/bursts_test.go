package runs

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/sim/measure"
)

// The upper 95% confidence limits of a Poisson mean: half the 97.5% quantile of chi-squared with 2, 4 and 6
// degrees of freedom.
const (
	limitOfNone = 3.689
	limitOfOne  = 5.572
	limitOfTwo  = 7.225
)

// limitOfOneAndTen is Fay and Feuer's limit for one event and an allowance of ten: the gamma distribution has the mean 1+10
// and the variance 1+100.
var limitOfOneAndTen = distuv.Gamma{Alpha: 11 * 11 / 101.0, Beta: 11 / 101.0}.Quantile(0.975)

// errorTables returns the shares of failed and of successful operations. The runs beyond errors have no error.
func errorTables(operations, errors []float64) (failures, successes *Table) {
	failures = rowsOf("of operations", operations...)
	successes = rowsOf("of operations", operations...)
	set := func(r *Row, part, whole float64) {
		r.Values = []float64{part / whole}
		r.Parts = []float64{part}
		r.Wholes = []float64{whole}
	}
	failed := make([]float64, len(operations))
	copy(failed, errors)
	for i, whole := range operations {
		set(&failures.Rows[i], failed[i], whole)
		set(&successes.Rows[i], whole-failed[i], whole)
	}
	return failures, successes
}

func noMoreThan(bound float64) Range { return Range{Low: math.Inf(-1), High: bound} }

func noLessThan(bound float64) Range { return Range{Low: bound, High: math.Inf(1)} }

// Few runs with many errors each say less about the error rate than as many independent errors would.
func TestBurstsOfErrorsDoNotConfirmATightBound(t *testing.T) {
	times := func(n int, x float64) []float64 { return slices.Repeat([]float64{x}, n) }
	for _, c := range []struct {
		name               string
		operations, errors []float64
		tightest           float64
	}{
		// The allowance is one more run with ten errors, or with ten times those of the worst run.
		{"no error", times(25, 400), nil, 10 * limitOfNone / 10_000},
		{"runs of fewer operations than the allowance", times(25, 4), nil, limitOfNone / 25},
		{"one error", times(25, 400), []float64{1}, limitOfOneAndTen / 10_000},
		{"one burst", times(25, 400), []float64{10}, 10 * limitOfOneAndTen / 10_000},
		{"a burst of a whole run", times(25, 400), []float64{400}, limitOfOne / 25},
		{"the only run", times(1, 400), []float64{10}, 10 * limitOfOne / 400},
	} {
		t.Run(c.name, func(t *testing.T) {
			failures, successes := errorTables(c.operations, c.errors)
			tight := 0.97 * c.tightest
			loose := 1.03 * c.tightest
			require.False(t, failures.Confirms(0, 0, Mean, noMoreThan(tight)))
			require.True(t, failures.Confirms(0, 0, Mean, noMoreThan(loose)))
			require.False(t, successes.Confirms(0, 0, Mean, noLessThan(1-tight)))
			require.True(t, successes.Confirms(0, 0, Mean, noLessThan(1-loose)))
		})
	}
}

// Single errors add next to nothing to a large burst, so the upper limit is that of one Poisson event.
func TestBurstAmongSingleErrorsCountsAsOneEvent(t *testing.T) {
	const limit = 5000 * limitOfOne / 1e6
	for _, singles := range []int{29, 60, 99} {
		failures, successes := errorTables(slices.Repeat([]float64{10_000}, 100), append(slices.Repeat([]float64{1}, singles), 5000))
		require.InEpsilon(t, limit, failures.Estimate(0, 0, Mean, Confidence).High, 0.02)
		require.InEpsilon(t, limit, 1-successes.Estimate(0, 0, Mean, Confidence).Low, 0.02)
		isRare := singles < 75
		require.Equal(t, !isRare, failures.Confirms(0, 0, Mean, noMoreThan(limit)))
	}
}

func TestBoundOnAShareOfRunsCountsRuns(t *testing.T) {
	failures, _ := errorTables(slices.Repeat([]float64{400}, 25), nil)
	require.False(t, failures.Confirms(0, 0, Nonzero, noMoreThan(0.99*limitOfNone/25)))
	require.True(t, failures.Confirms(0, 0, Nonzero, noMoreThan(1.01*limitOfNone/25)))
}

func TestRunWithAnErrorDoesNotHelpToConfirmABound(t *testing.T) {
	// The Clopper-Pearson interval of 1 in 25 ends at 20.4 %.
	failures, _ := errorTables(slices.Repeat([]float64{400}, 25), []float64{1})
	require.False(t, failures.Confirms(0, 0, Nonzero, noMoreThan(0.01)))
	require.False(t, failures.Confirms(0, 0, Nonzero, noMoreThan(0.15)))
	require.True(t, failures.Confirms(0, 0, Nonzero, noMoreThan(0.21)))
}

func TestSteadyErrorsNeedNoAllowanceForBursts(t *testing.T) {
	for name, errors := range map[string][]float64{
		"five equal runs": {12, 12, 12, 12, 12},
		"similar runs":    {12, 10, 14},
	} {
		failures, _ := errorTables(slices.Repeat([]float64{400}, len(errors)), errors)
		require.True(t, failures.Confirms(0, 0, Mean, noMoreThan(0.04)), name)
	}

	half, _ := errorTables(slices.Repeat([]float64{400}, 10), []float64{1, 1, 1, 1, 1})
	require.True(t, half.Confirms(0, 0, Nonzero, noMoreThan(0.6)))
}

func TestExpectedValueOfAShareOfRunsNeedsNoMoreEvents(t *testing.T) {
	failures, _ := errorTables(slices.Repeat([]float64{400}, 100), slices.Repeat([]float64{1}, 20))
	require.True(t, failures.Confirms(0, 0, Nonzero, Range{Low: 0.27, High: 0.27}))
}

// A wide confidence interval still refutes a bound, or keeps it from agreeing. Two bursts of two errors are two events.
func TestWideIntervalStillAppliesToExpectations(t *testing.T) {
	operations := slices.Repeat([]float64{400}, 25)

	large, _ := errorTables(operations, []float64{200, 200, 200, 200})
	require.Equal(t, Refuted, large.Judge(0, 0, Mean, noMoreThan(0.00001), 0.001))

	small, _ := errorTables(operations, []float64{2, 2})
	const limit = 2 * limitOfTwo / 10_000
	require.InEpsilon(t, limit, small.Estimate(0, 0, Mean, Confidence).High, 0.03)
	require.False(t, small.Confirms(0, 0, Mean, noMoreThan(limit)))
	require.True(t, small.Confirms(0, 0, Mean, noMoreThan(burstFactor*limit)))
}

// Without errors, the limit is 3.689 bursts, so a bound of 1 % of 30,000 operations has room for a burst of 300/3.689.
func TestBreakEvenIsTheLargestBurstWithinABound(t *testing.T) {
	failures, successes := errorTables(slices.Repeat([]float64{1000}, 30), nil)
	for table, bound := range map[*Table]Range{failures: noMoreThan(0.01), successes: noLessThan(0.99)} {
		bursts, isRare := table.RareShare(0, 0)
		require.True(t, isRare)
		burst, ok := bursts.BreakEven(bound)
		require.True(t, ok)
		require.InEpsilon(t, 300/limitOfNone, burst, 0.001)
	}
	bursts, _ := failures.RareShare(0, 0)
	_, ok := bursts.BreakEven(noMoreThan(0.5))
	require.False(t, ok, "the bound has room for a run that fails throughout")
	_, ok = bursts.BreakEven(noMoreThan(0.001))
	require.False(t, ok, "the bound has no room for the allowance")
}

func TestAvailabilityAndNinesAllowForTheSameOutage(t *testing.T) {
	availability := outageTable(outages(15, 30, 1))
	nines := outageTable(outages(15, 30, 1))
	nines.Kinds[0] = measure.KindNines
	for i := range nines.Rows {
		r := &nines.Rows[i]
		r.Parts[0] = runSeconds - r.Parts[0]
		r.Values[0] = math.NaN()
		if r.Parts[0] > 0 {
			r.Values[0] = -math.Log10(r.Parts[0] / runSeconds)
		}
	}
	// The runs were down for 15 s. An outage of 11 s raises the limit to about 60 s.
	for seconds, want := range map[float64]bool{40: false, 80: true} {
		down := seconds / 30 / runSeconds
		require.Equal(t, want, availability.Confirms(0, 0, Mean, noLessThan(1-down)), seconds)
		require.Equal(t, want, nines.Confirms(0, 0, Mean, noLessThan(-math.Log10(down))), seconds)
	}
}
