package sweep

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// namedGoal is a goal whose name has been looked up.
type namedGoal struct {
	goal.Goal
	ref string // the id or name of the metric that decides it

	// These are set only if the name is in the vocabulary, and is not that of a metric of the runs.
	quantity metrics.Quantity
	site     string
}

func (g namedGoal) isYearly() bool { return g.quantity.ID == metrics.YearlyDowntimeID }

// goals returns the scenario's goals, given the names of the metrics that its runs have.
func (s *Sweep) goals(have []string) (list []namedGoal) {
	s = s.root() // a name means the same in every round of a search
	for _, text := range s.Scenario.Goals {
		written, _ := metrics.ParseGoal(text) // reading the scenario has checked it
		written.Metric = meter.AlsoCalled(written.Metric)
		if written.Metric == meter.AvailabilityName && s.meansByTime(have) {
			written.Metric = metrics.ByTimeID
		}
		g := namedGoal{Goal: written, ref: written.Metric}
		// The runs' own metrics come first, so that a new word in the vocabulary changes the meaning of no goal. If faults recur,
		// however, the downtime is that of a year, as in the other commands.
		isOwn := slices.ContainsFunc(have, func(name string) bool { return runs.RefersTo(g.ref, name) })
		q, site, ok := metrics.Resolve(g.ref)
		if isYearly := ok && q.ID == metrics.YearlyDowntimeID && s.faultsRecur(); ok && !isOwn || isYearly {
			g.quantity = q
			g.site = site
			g.ref = q.MetricAt(site)
		}
		list = append(list, g)
	}
	return list
}

// meansByTime reports whether a goal for "availability" is about time and not about operations. Whoever injects faults
// into a protocol asks about its outages. Under loss or load, and in a system of services, many operations can fail
// without an outage.
func (s *Sweep) meansByTime(have []string) bool {
	if !slices.Contains(have, result.ByTimeName) {
		return false
	}
	var facts metrics.Facts
	for _, point := range s.levelPoints() {
		facts |= s.factsAt(point)
	}
	hasOutages := facts&(metrics.HasFaults|metrics.HasDiagram) != 0 && facts&metrics.System == 0
	return hasOutages || !slices.Contains(have, meter.AvailabilityName)
}

// factsAt returns no facts for an invalid point, whose runs report the error.
func (s *Sweep) factsAt(point int) metrics.Facts {
	at, err := s.cache.get(s, point)
	if err != nil {
		return 0
	}
	return at.Question().Facts
}

// refusal returns what the sweep wants in place of a goal of the vocabulary that it cannot judge, or else "".
func (s *Sweep) refusal(g namedGoal) string {
	// The share of a run that a single fault takes depends on the duration, and says nothing about a year.
	switch {
	case g.quantity.ID != "" && !g.quantity.IsIn(metrics.InSweep):
		return g.quantity.Elsewhere()
	case g.isYearly() && !s.faultsRecur():
		return "only faults that recur, as in --failures server=1h/90d, which lightcone stress also takes; for one failure, bound rto"
	}
	return ""
}

// faultsRecur reports whether the faults of every point recur.
func (s *Sweep) faultsRecur() bool {
	lacksRates := func(point int) bool { return s.factsAt(point)&metrics.FaultsRecur == 0 }
	return !slices.ContainsFunc(s.levelPoints(), lacksRates)
}

// unambiguous returns a goal as the output names it. The names availability and downtime have two meanings each.
func (w *Swept) unambiguous(g sweptGoal) goal.Goal {
	shown := g.Goal
	switch {
	case w.Table.Measures[g.metric].Name == meter.AvailabilityName:
		shown.Metric = metrics.ByOperationsID
	case w.isPerFailure(g):
		shown.Metric = metrics.PerFailureID
	case g.isYearly():
		shown.Metric = metrics.YearlyDowntimeID
	}
	return shown
}

// subject returns the words for the quantity of a goal at a point.
func (w *Swept) subject(g sweptGoal, point int) string {
	words := g.Metric
	if g.quantity.Words != "" {
		words = g.quantity.Words
	}
	switch w.Table.Measures[g.metric].Name {
	case meter.AvailabilityName:
		words = metrics.ByOperations
	case result.ByTimeName:
		words = result.ByTimeName
	}
	if w.isMean(g) {
		words = goal.MeanOf(words)
	}
	switch {
	case g.site != "":
		return words + " from " + g.site
	case w.isPerFailure(g):
		return words + " per failure"
	case w.Table.Kind(g.metric) == measure.KindCount && !g.perRun:
		return words + " per run"
	case w.Table.Measures[g.metric].Name == result.LongestName && w.isCalm(point):
		return words + " without a fault"
	}
	return words
}

// isMean reports whether the words for a goal name the worst of a run, although its value is a mean over the runs.
func (w *Swept) isMean(g sweptGoal) bool {
	name := w.Table.Measures[g.metric].Name
	return !g.IsObjective() && (name == result.LongestName || name == metrics.RecoveryPoint)
}

// basis says how the estimate of a goal sums up the runs.
func (w *Swept) basis(g sweptGoal, point int, e runs.Estimate) string {
	switch {
	case w.isMean(g) || math.IsNaN(e.Value):
		return ""
	case g.isYearly() || w.isPerFailure(g) || w.Table.IsLongRun(point, g.metric):
		return goal.OnAverage
	case w.Table.Ratio(point, g.metric) || w.Table.Pooled(point, g.metric):
		return goal.Pooled
	}
	return goal.OnAverage
}

// isPerFailure reports whether a goal bounds a protocol's own mean downtime. Other commands take that word for a year's.
func (w *Swept) isPerFailure(g sweptGoal) bool {
	isMean := func(r runs.Row) bool { return !math.IsNaN(r.Wholes[g.metric]) } // a user's protocol may report a total
	isDowntime := w.Table.Measures[g.metric].Name == "downtime" && !w.Table.Kind(g.metric).IsShare()
	return isDowntime && slices.ContainsFunc(w.Table.Rows, isMean)
}

// isCalm reports whether nothing in the scenario of a point can stop the service.
func (w *Swept) isCalm(point int) bool {
	return w.Sweep.factsAt(point)&(metrics.HasFaults|metrics.MayBeDown) == 0
}

// otherMeanings returns a sentence for each goal that could be taken for another. point is the one that the answer names.
func (w *Swept) otherMeanings(point int) (sentences []string) {
	for _, g := range w.goals {
		var text string
		switch name := w.Table.Measures[g.metric].Name; {
		case name == result.ByTimeName:
			text = w.shareOfOperations(point)
		case w.isPerFailure(g) && g.quantity.ID != metrics.PerFailureID:
			text = "To bound the total of a year, write " + metrics.YearlyDowntimeID + "."
		}
		if text != "" && !slices.Contains(sentences, text) {
			sentences = append(sentences, text)
		}
	}
	return sentences
}

// shareOfOperations returns a sentence with the availability that the clients of a point saw, or "" if it has none.
func (w *Swept) shareOfOperations(point int) string {
	for _, metric := range w.measured([]string{meter.AvailabilityName}) {
		hasGoal := slices.ContainsFunc(w.goals, func(g sweptGoal) bool { return g.metric == metric }) // its line has the value
		if t := w.telling(metric); slices.Contains(t.points, point) && !hasGoal {
			return "Availability by operations is " + t.value(t.means[point]) + "."
		}
	}
	return ""
}
