package comparison

import (
	"errors"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// compareRuns compares the metrics of two runs, with standard errors derived from each run's own confidence intervals.
// Counts, extremes and lower bounds have no interval, so their differences are shown but not tested.
func compareRuns(first, second *result.Summary, measures []string) (*runs.Comparison, error) {
	names, err := chosen(first, second, measures)
	if err != nil {
		return nil, err
	}
	c := &runs.Comparison{}
	wanted := func(m result.SummaryMeasure) bool { return len(names) == 0 || slices.Contains(names, m.Name) }
	for _, m := range first.Measures {
		other := slices.IndexFunc(second.Measures, func(o result.SummaryMeasure) bool { return o.Name == m.Name && o.Unit == m.Unit })
		switch {
		case !wanted(m):
		case other < 0:
			c.MeasuresLeft[0] = append(c.MeasuresLeft[0], m.Name)
		default:
			c.Differences = append(c.Differences, runs.Compared{Difference: runs.Independent(runEstimate(m), runEstimate(second.Measures[other])),
				Measure: runs.Measure{Name: m.Name, Unit: m.Unit}})
		}
	}
	for _, m := range second.Measures {
		if wanted(m) && !slices.ContainsFunc(first.Measures, func(o result.SummaryMeasure) bool { return o.Name == m.Name && o.Unit == m.Unit }) {
			c.MeasuresLeft[1] = append(c.MeasuresLeft[1], m.Name)
		}
	}
	c.Correct()
	return c, nil
}

// chosen resolves references to metrics to their names. The error lists those that neither run has.
func chosen(first, second *result.Summary, measures []string) ([]string, error) {
	all := &runs.Table{}
	for _, m := range slices.Concat(first.Measures, second.Measures) {
		if x := (runs.Measure{Name: m.Name, Unit: m.Unit}); !slices.Contains(all.Measures, x) {
			all.Measures = append(all.Measures, x)
		}
	}
	var list []string
	var errs []error
	for _, name := range measures {
		m, err := all.Measure(name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		list = append(list, all.Measures[m].Name)
	}
	return list, errors.Join(errs...)
}

// oneError is the confidence level that corresponds to one standard error on each side.
const oneError = 0.6826894921370859

// runEstimate converts a metric of one run to an estimate, with a standard error derived from its confidence interval.
func runEstimate(m result.SummaryMeasure) runs.Estimate {
	number := func(x *float64) float64 {
		if x == nil {
			return math.NaN()
		}
		return *x
	}
	e := runs.Estimate{Value: number(m.Value), Low: number(m.Low), High: number(m.High), Level: m.Level, N: m.N, Method: "within the run", Above: m.Above}
	if m.Level == 0 {
		e.Level = runs.FourErrors
	}
	e.Error = (e.High - e.Low) / 2 * reliability.Widening(e.Level, oneError, 0)
	return e
}

// compareChecks returns the checks whose verdict changed, and those that had something to check in only one run. The
// latter count as a change only if they failed.
func compareChecks(first, second *result.Summary) (changes []CheckChange, left [2][]string) {
	names := checkNames(first)
	for _, name := range checkNames(second) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, name := range names {
		a, b := checkVerdict(first, name), checkVerdict(second, name)
		switch {
		case a == b:
		case !scenario.HadToJudge(name, a) && passes(b):
			left[1] = append(left[1], name)
		case !scenario.HadToJudge(name, b) && passes(a):
			left[0] = append(left[0], name)
		default:
			changes = append(changes, CheckChange{name, a, b})
		}
	}
	return changes, left
}

func checkNames(s *result.Summary) (names []string) {
	for _, v := range s.Verdicts {
		names = append(names, v.Name)
	}
	return names
}

// checkVerdict returns the verdict of a check, or "" if it was not run.
func checkVerdict(s *result.Summary, name string) string {
	i := slices.IndexFunc(s.Verdicts, func(v result.SummaryVerdict) bool { return v.Name == name })
	if i < 0 {
		return ""
	}
	return s.Verdicts[i].Verdict
}

func passes(verdict string) bool {
	return verdict == "" || verdict == sim.Pass.String() || verdict == sim.Unseen.String()
}

// CheckChange is a check whose verdict changed. A verdict is "" if the check was not run.
type CheckChange struct{ Name, First, Second string }
