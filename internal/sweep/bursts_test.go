package sweep

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep/runs"
)

// withErrors returns a sweep of 30 runs of 1,000 operations, of which the first have errors, and a goal on its error rate.
func withErrors(limit float64, errors ...float64) (*Swept, sweptGoal) {
	const operations = 1000
	w := sampled(runs.Measure{Name: meter.ErrorRateName, Unit: "of operations"}, 30, 0, nil, 0)
	for i := range w.Table.Rows {
		r := &w.Table.Rows[i]
		r.Parts = []float64{0}
		r.Wholes = []float64{operations}
		if i < len(errors) {
			r.Parts[0] = errors[i]
			r.Values[0] = errors[i] / operations
		}
	}
	return w, sweptGoal{bounds: []goal.Bound{{Limit: limit, Upper: true}}}
}

func judged(t *testing.T, w *Swept, g sweptGoal) goal.Judgment {
	x := w.expectationOf(g, 0)
	require.NoError(t, w.compare(&x, 1-runs.Confidence))
	return w.judgment(x, g.metric, g.bounds[0])
}

// A burst of 20 puts the limit near 3.7 x 20 of the 30,000 operations, or 0.25 %.
func TestGoalOnARareShareNeedsRoomForALargerBurst(t *testing.T) {
	for _, errors := range [][]float64{{2}, {2, 1}, {1, 2, 1, 1, 2}} {
		w, tight := withErrors(0.002, errors...)
		require.Equal(t, goal.Undecided, judged(t, w, tight), errors)
		require.Regexp(t, `had 2 errors, .* run with 20 errors; about [789]0 seeds`, w.whyBurstMayMiss(tight, 0))

		w, loose := withErrors(0.003, errors...)
		require.Equal(t, goal.Met, judged(t, w, loose), errors)
		require.Regexp(t, `more than 2\d errors, and the worst of 30 runs had 2 errors`, w.breakEven(loose, 0))
	}
}

// Without errors, 1 % of 30,000 operations has room for a burst of 300 / 3.689.
func TestMetGoalWithoutErrorsNamesItsBreakEven(t *testing.T) {
	w, g := withErrors(0.01)
	require.Equal(t, goal.Met, judged(t, w, g))
	require.Contains(t, w.breakEven(g, 0), "more than 81 errors")
}

// 0.905^30 is 5 %.
func TestRareShareNamesItsWorstRun(t *testing.T) {
	w, _ := withErrors(1, 1, 3, 1)
	notes := caveats.Texts(w.telling(0).worstRunNote())
	require.Len(t, notes, 1)
	require.Contains(t, notes[0], "the worst of 30 runs had 3 errors, and up to 9.5 % of all runs may be worse")
}

// Three runs have a few successes, and all operations of the others fail.
func TestRareSuccessesAreNotCalledErrors(t *testing.T) {
	for name, isGood := range map[string]bool{meter.ErrorRateName: false, meter.AvailabilityName: true, meter.WritesName: true} {
		w, _ := withErrors(1, 1, 3, 1)
		w.Table.Measures[0].Name = name
		g := sweptGoal{bounds: []goal.Bound{{Limit: 0.01, Upper: true}}}
		if !isGood {
			g.bounds[0] = goal.Bound{Limit: 0.99}
			for _, r := range w.Table.Rows {
				r.Parts[0] = r.Wholes[0] - r.Parts[0]
				r.Values[0] = 1 - r.Values[0]
			}
		}
		require.Empty(t, w.telling(0).worstRunNote(), name)
		require.Regexp(t, `can be worse than .*%.*, and the worst of 30 runs had .*%`, w.breakEven(g, 0), name)
	}
}

// 0.55^5 is 5 %.
func TestFindingsCountSeedsIfTheRunsDifferInShape(t *testing.T) {
	for _, factor := range []runs.Factor{ofCases("policy", "a", "b"), ofNumbers("nodes", 3, 5)} {
		w := sampled(runs.Measure{Name: "backlog", Unit: "MB"}, 5, 0.01, []runs.Factor{factor}, 1, 0)
		for i, x := range []float64{0.11, 0.42, 0.06, 0.25, 0.17} {
			w.Table.At(1)[i].Values[0] = x
		}
		told(t, w, `Backlog is [^:]*: lower in 5 of 5 seeds, but the runs differ in shape, .* 45 % of the time, so the means may not differ\.`)

		d := w.Table.Difference(0, 0, 1)
		require.True(t, math.IsNaN(d.P))
		require.Contains(t, direction(d), "lower in 5 of 5 seeds")

		lowest, _ := w.telling(0).ends()
		require.Empty(t, lowest)
		require.Contains(t, w.telling(0).rankedBySeeds(), "higher in 5 of 5 seeds")
	}
}
