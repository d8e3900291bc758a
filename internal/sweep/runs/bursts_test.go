package runs

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// The upper 95% confidence limits of a Poisson mean: half the 97.5% quantile of chi-squared with 2, 4 and 6
// degrees of freedom.
const (
	limitOfNone = 3.689
	limitOfOne  = 5.572
	limitOfTwo  = 7.225
)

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
		{"no error", times(25, 400), nil, limitOfNone / 10_000},
		{"one error", times(25, 400), []float64{1}, limitOfOne / 10_000},
		{"one burst", times(25, 400), []float64{10}, 10 * limitOfOne / 10_000},
		{"a burst longer than the mean run", append(times(1, 1000), times(24, 10)...), []float64{100}, 100 * limitOfOne / 1240},
		{"a burst in one of three runs", times(3, 400), []float64{10}, 10 * limitOfOne / 1200},
	} {
		t.Run(c.name, func(t *testing.T) {
			failures, successes := errorTables(c.operations, c.errors)
			tight := 0.99 * c.tightest
			loose := 1.01 * c.tightest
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
		require.False(t, failures.Confirms(0, 0, Mean, noMoreThan(0.75*limit)))
		require.True(t, failures.Confirms(0, 0, Mean, noMoreThan(limit)))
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
	require.False(t, small.Confirms(0, 0, Mean, noMoreThan(0.75*limit)))
	require.True(t, small.Confirms(0, 0, Mean, noMoreThan(limit)))
}
