package sweep

import (
	"math"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/sweep/runs"
)

// This file has the cases in which clients may fare worse than a goal's metric says.

// upperBounds returns a case with a bound for each run of a point, or nil if no run has a reason for it. bound gets the run's own value.
func (w *Swept) upperBounds(name string, g sweptGoal, point int, has func(evidence) bool, bound func(evidence, float64) float64) []goal.Case {
	if w.runsWith(point, has) == 0 {
		return nil
	}
	k := goal.Case{Name: name, AtMost: true, Runs: w.valuesAt(point, g.metric)}
	for i, run := range w.evidence[point] {
		k.Runs[i].Value = bound(run, k.Runs[i].Value)
	}
	return []goal.Case{k}
}

// outageCases returns the cases for a metric of outages, which covers the whole service as far as the store declares them.
func (w *Swept) outageCases(g sweptGoal, point int, e runs.Estimate) (cases []goal.Case) {
	form := w.natureOf(g).Form
	seconds := w.secondsPerRun(point, g.metric)
	if w.isOfWholeService(g) {
		cases = append(cases, w.upperBounds("for the clients of one site that is not cut off", g, point,
			func(run evidence) bool { return run.SiteOutage > 0 },
			func(run evidence, _ float64) float64 {
				return withOutages(form, e, run.SiteOutage, run.SiteTotal/seconds)
			})...)
		cases = append(cases, w.upperBounds("with the outages that clients wait out, which a store without ServesAt does not show", g, point,
			func(run evidence) bool { return run.TotalUnseen > 0 },
			func(run evidence, _ float64) float64 {
				return withOutages(form, e, run.LongestUnseen, run.TotalUnseen/seconds)
			})...)
	}
	// Operations fail for at most the time that is added.
	cases = append(cases, w.withMargin(g, point, func(run evidence, own float64) float64 {
		longest := own + run.Margin
		if run.Margin == 0 { // an earlier version made the run, or it has no outage
			longest = run.LongestWithAdded
		}
		return withOutages(form, e, longest, run.TotalAdded/seconds)
	})...)
	if g.IsObjective() {
		cases = append(cases, w.upperBounds(goal.Unanswered, g, point,
			func(run evidence) bool { return run.Unanswered > 0 },
			func(run evidence, _ float64) float64 { return run.Unanswered })...)
	}
	return cases
}

// isOfWholeService reports whether a goal's metric follows from the outages of the whole service, and not from what clients got.
func (w *Swept) isOfWholeService(g sweptGoal) bool {
	switch w.Table.Measures[g.metric].Name {
	case metrics.Longest, metrics.ByTime, metrics.Unavailability, metrics.Nines:
		return true
	}
	return false
}

// withMargin returns the case in which the outages take as long as those of the real system may.
func (w *Swept) withMargin(g sweptGoal, point int, bound func(evidence, float64) float64) []goal.Case {
	cases := w.upperBounds("with "+goal.LongerFailovers, g, point, func(run evidence) bool { return run.TotalAdded > 0 }, bound)
	for i := range cases {
		cases[i].Advice = unmodeled.AskGenericModel
	}
	return cases
}

// withOutages returns the worst value of a metric if a run has further outages. The longest takes some seconds, and together they
// take a share of the time. It returns NaN if the metric is neither a length nor a share.
func withOutages(form metrics.Form, e runs.Estimate, longest, share float64) float64 {
	if !e.Known() {
		e.Low = e.Value
		e.High = e.Value
	}
	switch form {
	case metrics.Length:
		return longest
	case metrics.GoodShare:
		return max(e.Low-share, 0)
	case metrics.BadShare:
		return min(e.High+share, 1)
	case metrics.InNines:
		return -math.Log10(math.Pow(10, -e.Low) + share)
	}
	return math.NaN()
}

// latencyCases returns the cases for an upper bound on a latency.
func (w *Swept) latencyCases(g sweptGoal, point int) []goal.Case {
	n := w.natureOf(g)
	name := w.Table.Measures[g.metric].Name
	seconds := w.secondsPerRun(point, g.metric)
	cases := w.upperBounds("for the operations that succeed", g, point,
		func(run evidence) bool { return run.OfSuccesses[name] > 0 },
		func(run evidence, own float64) float64 { return max(own, run.OfSuccesses[name]) })
	if n.IsMedian() { // the pooled median hides the runs that are slow throughout, such as those with a distant leader
		cases = append(cases, goal.Case{Name: "taking the median of each run", AtMost: true, Runs: w.valuesAt(point, g.metric)})
	}
	return append(cases, w.withMargin(g, point, func(run evidence, own float64) float64 {
		delayed := (run.Downtime + run.TotalAdded) / seconds // the share of the operations that meet an outage
		switch {
		case n.Form == metrics.MeanWait:
			return own + delayed*run.Margin*millisecondsPerSecond
		case delayed < (1-n.Below)/2: // so few hardly move the percentile
			return own
		}
		return max(own+run.Margin*millisecondsPerSecond, run.LongestWithAdded*millisecondsPerSecond)
	})...)
}
