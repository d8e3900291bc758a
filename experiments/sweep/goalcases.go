package sweep

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/outage"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// This file tells the judge of package goal all that the runs of a point show.

// violationAt returns the name of a check that a run of a point violates, or "". A check that is undecided is no violation.
func (w *Swept) violationAt(point int) string {
	for _, r := range w.Table.At(point) {
		if r.Failed != "" && !lacksVerdict(r) {
			return runs.CheckLabel(r.Failed)
		}
	}
	return ""
}

func lacksVerdict(r runs.Row) bool {
	return r.Verdict == sim.Undecided.String() || r.Verdict == sim.LimitReached.String()
}

// claimOf says what a goal claims about a point.
func (w *Swept) claimOf(g sweptGoal, point int) goal.Claim {
	name := w.Table.Measures[g.metric].Name
	valueText := w.goalValues(g)
	c := goal.Claim{About: w.aspectOf(g, point), Site: metrics.SiteOf(name), Bound: g.bounds[point]}
	c.Text = func(v float64) string { return valueText(point, runs.Estimate{Value: v, Low: v, High: v}) }
	c.IsLength = isLength(name) && c.Bound.Upper
	return c
}

func isLength(metric string) bool { return metric == result.LongestName || metric == recoveryPointName }

// The metrics of which more is better, and those of the highest percentiles.
var (
	successes = []string{result.ByTimeName, result.NinesName, meter.AvailabilityName, meter.ReadsName, meter.WritesName}
	tails     = []string{meter.TailName, meter.P999Name, meter.MaximumName, meter.OKTailName, meter.OKP999Name}
)

func (w *Swept) aspectOf(g sweptGoal, point int) caveats.Aspect {
	name := w.Table.Measures[g.metric].Name
	kind := w.Table.Kind(g.metric)
	isUpper := g.bounds[point].Upper
	isSuccess := slices.Contains(successes, name)
	isDamage := isLoss(name) || name == meter.StaleName
	switch {
	case isSuccess && isUpper, (isLength(name) || isDamage) && !isUpper:
		return caveats.Harm
	case isDamage:
		return caveats.Data
	case isSuccess || name == meter.ErrorRateName || slices.Contains(result.OfOutages, name):
		return caveats.Service
	case slices.Contains(tails, name) || metrics.IsTail(name):
		return caveats.Latency | caveats.Tail
	case kind == measure.KindLatency || kind == measure.KindPercentile:
		return caveats.Latency
	}
	return caveats.Other
}

// casesOf returns all that the runs of a point show about a goal, apart from the estimate e.
func (w *Swept) casesOf(g sweptGoal, c goal.Claim, point int, e runs.Estimate) []goal.Case {
	all := goal.Case{Notes: slices.Concat(w.blindSpots(g, c, point, e), w.notesAt(point), w.runsWithoutVerdict(point))}
	if c.IsLength {
		for _, r := range w.Table.At(point) {
			all.Runs = append(all.Runs, goal.Run{Seed: r.Seed, Value: r.Values[g.metric]})
		}
	}
	if c.About != caveats.Service {
		return []goal.Case{all}
	}

	// The metrics of outages are those of the whole service, as far as the store declares them.
	name := w.Table.Measures[g.metric].Name
	seconds := w.secondsPerRun(point, g.metric)
	site := goal.Case{Name: "for the clients of one site that is not cut off", AtMost: true}
	unseen := goal.Case{Name: "with the outages that clients wait out, which a store without ServesAt does not show", AtMost: true}
	for _, run := range w.evidence[point] {
		site.Runs = append(site.Runs, goal.Run{Value: withOutages(name, e, run.SiteOutage, run.SiteTotal/seconds)})
		unseen.Runs = append(unseen.Runs, goal.Run{Value: withOutages(name, e, run.LongestUnseen, run.TotalUnseen/seconds)})
	}
	cases := []goal.Case{all}
	if w.runsWith(point, func(e evidence) bool { return e.SiteOutage > 0 }) > 0 {
		cases = append(cases, site)
	}
	if w.runsWith(point, func(e evidence) bool { return e.TotalUnseen > 0 }) > 0 {
		cases = append(cases, unseen)
	}
	if w.runsWith(point, func(e evidence) bool { return e.TotalAdded > 0 }) > 0 {
		cases = append(cases, w.withLongerFailovers(name, point, e, seconds))
	}
	return cases
}

// withLongerFailovers returns the worst values of a metric if the failovers take as long as the key not-modeled allows.
func (w *Swept) withLongerFailovers(name string, point int, e runs.Estimate, seconds float64) goal.Case {
	// Operations fail for at most the time that is added.
	switch {
	case name == meter.ErrorRateName:
		name = result.UnavailabilityName
	case slices.Contains(successes, name) && name != result.NinesName:
		name = result.ByTimeName
	}
	k := goal.Case{Name: "with " + goal.LongerFailovers, AtMost: true}
	for _, run := range w.evidence[point] {
		k.Runs = append(k.Runs, goal.Run{Value: withOutages(name, e, run.LongestWithAdded, run.TotalAdded/seconds)})
	}
	return k
}

// withOutages returns the worst value of a metric if a run has further outages. The longest takes some seconds, and together they
// take a share of the time. It returns NaN if the metric is not a length or a share of the time.
func withOutages(name string, e runs.Estimate, longest, share float64) float64 {
	if !e.Known() {
		e.Low = e.Value
		e.High = e.Value
	}
	switch name {
	case result.LongestName:
		return longest
	case result.ByTimeName:
		return max(e.Low-share, 0)
	case result.UnavailabilityName:
		return min(e.High+share, 1)
	case result.NinesName:
		return -math.Log10(math.Pow(10, -e.Low) + share)
	}
	return math.NaN()
}

// notesAt returns the notes on a point's scenario, and those of more runs than the timing of random faults explains.
func (w *Swept) notesAt(point int) []caveats.Note {
	var notes []caveats.Note
	if at, err := w.Sweep.cache.get(w.Sweep, point); err == nil {
		notes = append(notes, at.ClassifiedReservations()...)
	}
	for _, t := range slices.Concat(w.caveats, w.dead) {
		// A factor may switch off what another setting is for, and then the sweep has meant it.
		worksSomewhere := t.note.Topic == caveats.NoEffect && w.hasEffectSomewhere(t.note.Setting)
		// The mean has no meaning if even one of its runs is not modeled.
		leavesModel := t.note.Topic == caveats.NotModeled && t.runs[point] > 0
		if leavesModel || w.areMany(point, t.runs[point]) && !worksSomewhere {
			notes = append(notes, t.note)
		}
	}
	if w.endsDown(point) {
		notes = append(notes, caveats.New(caveats.Dead, "the runs end in an outage, so their duration decides the figures").Unless(outage.EndTheFault))
	}
	return notes
}

func (w *Swept) endsDown(point int) bool {
	return w.isDueToSetup(point, func(e evidence) bool { return e.EndsDown })
}

// hasEffectSomewhere reports whether some run has no note that a setting is without effect. The words may differ between points.
func (w *Swept) hasEffectSomewhere(setting string) bool {
	idle := 0
	for _, t := range w.caveats {
		if t.note.Topic == caveats.NoEffect && t.note.Setting == setting {
			idle += t.total
		}
	}
	return idle < len(w.Table.Rows)
}

// runsWithoutVerdict returns a note on the first run of a point that is undecided. A service does survive the cut of a link that
// it never uses, so such a run counts.
func (w *Swept) runsWithoutVerdict(point int) []caveats.Note {
	for i, r := range w.Table.At(point) {
		run := w.evidence[point][i]
		switch {
		case !lacksVerdict(r):
		case r.Failed != scenario.CheckFaults:
			return []caveats.Note{caveats.New(caveats.Untested, "some runs ended without a verdict").
				Unless("replay one of them to see which limit to raise")}
		case !run.OnlyIdleCuts:
			return []caveats.Note{caveats.New(caveats.Untested, "a fault had no effect").Unless("correct or remove it")}
		}
	}
	return nil
}

// blindSpots returns a note for each reason why the runs of a point could not have shown that a goal is missed.
func (w *Swept) blindSpots(g sweptGoal, c goal.Claim, point int, e runs.Estimate) (notes []caveats.Note) {
	name := w.Table.Measures[g.metric].Name
	b := c.Bound
	if b.Upper && !g.perRun && w.isGrowing(point, name) {
		advice := "end the fault earlier"
		if !w.endsDown(point) { // otherwise a rate depends on the duration too
			advice += ", or bound a rate, such as " + g.Metric + "<1/s"
		}
		notes = append(notes, caveats.New(caveats.Untested, "the count is still growing when the runs end").Unless(advice))
	}
	if w.isDueToSetup(point, func(e evidence) bool { return e.BeforeExpiry }) {
		notes = append(notes, caveats.New(caveats.Untested, "the runs end before the protocol's timeouts and leases expire").
			Unless("raise the duration"))
	}
	if b.Upper && b.Limit == 0 && e.Value == 0 && w.rulesOutZero(g.metric, point) {
		notes = append(notes, caveats.New(caveats.Untested, noSafeTimeout).Unless("ask for a rate, such as mistakes<1/hour"))
	}
	if b.Upper && isLoss(name) {
		notes = append(notes, w.blindSpotsOfLoss(point, e)...)
	}
	return notes
}

func (w *Swept) blindSpotsOfLoss(point int, e runs.Estimate) (notes []caveats.Note) {
	clocksAgree := w.runsWith(point, func(e evidence) bool { return e.ClocksDiffer }) == 0
	if e.Value == 0 && !w.isLinearizableAt(point) && w.isCalm(point) && clocksAgree {
		notes = append(notes, caveats.New(caveats.Untested, "only a fault can lose a write here").Unless("add one, such as --crash leader"))
	}
	if w.isDueToSetup(point, func(e evidence) bool { return e.BeforeLag }) {
		notes = append(notes, caveats.New(caveats.Untested, "the clients write for less than the replication lag before the fault").
			Unless("move the fault to a later time"))
	}
	if w.leavesLossUncounted(point) && !math.IsNaN(e.Value) { // otherwise the estimate says so
		notes = append(notes, caveats.New(caveats.Untested, uncountedReason).Unless("bound stale_reads instead"))
	}
	return notes
}
