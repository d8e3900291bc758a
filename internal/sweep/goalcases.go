package sweep

import (
	"math"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/sweep/runs"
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
	form := w.natureOf(g).Form
	c.IsLength = form == metrics.Length && c.Bound.Upper
	c.IsMaximum = form == metrics.RunsMaximum
	return c
}

// natureOf returns the nature of a goal's metric. A user's protocol may use a name of the table for another quantity.
func (w *Swept) natureOf(g sweptGoal) metrics.Nature {
	m := w.Table.Measures[g.metric]
	n := metrics.NatureOf(m.Name)
	if n.Form == metrics.Length && m.Unit != "s" || n.Kind == metrics.Latency && m.Unit != "ms" {
		n.Form = metrics.Amount
	}
	return n
}

func (w *Swept) aspectOf(g sweptGoal, point int) caveats.Aspect {
	n := w.natureOf(g)
	name := w.Table.Measures[g.metric].Name
	kind := w.Table.Kind(g.metric)
	isUpper := g.bounds[point].Upper
	isSuccess := n.Form == metrics.GoodShare || n.Form == metrics.InNines
	switch {
	case isSuccess && isUpper, (n.Form == metrics.Length || n.Kind == metrics.Damage) && !isUpper:
		return caveats.Harm
	case n.Kind == metrics.Damage:
		return metrics.AspectOfDamage(name)
	case name == metrics.ClockError || name == metrics.SyncedError:
		return caveats.ClockError
	case n.Kind == metrics.OutageTime || n.Kind == metrics.Survival:
		return caveats.Service
	case n.IsTail():
		return caveats.Latency | caveats.Tail
	case kind == measure.KindLatency || kind == measure.KindPercentile:
		return caveats.Latency
	}
	return caveats.Other
}

// casesOf returns all that the runs of a point show about a goal, apart from the estimate e.
func (w *Swept) casesOf(g sweptGoal, c goal.Claim, point int, e runs.Estimate) []goal.Case {
	n := w.natureOf(g)
	all := goal.Case{Notes: slices.Concat(w.refusalAt(point, n.Kind), w.blindSpots(g, c, point, e), w.notesAt(point), w.runsWithoutVerdict(point))}
	if c.Bound.Upper && e.Value == 0 {
		all.Notes = append(all.Notes, w.unseenDamage(g, point)...)
	}
	if c.IsLength || c.IsMaximum && c.Bound.Upper {
		all.Runs = w.valuesAt(point, g.metric)
	}
	switch {
	case c.About == caveats.Service:
		return append([]goal.Case{all}, w.outageCases(g, point, e)...)
	case n.Kind == metrics.Latency && c.Bound.Upper:
		return append([]goal.Case{all}, w.latencyCases(g, point)...)
	}
	return []goal.Case{all}
}

func (w *Swept) valuesAt(point, metric int) (values []goal.Run) {
	for _, r := range w.Table.At(point) {
		values = append(values, goal.Run{Seed: r.Seed, Value: r.Values[metric]})
	}
	return values
}

// refusalAt returns the note that the scenario of a point decides no goal of a kind, or nil.
func (w *Swept) refusalAt(point int, kind metrics.Kind) []caveats.Note {
	at, err := w.Sweep.cache.get(w.Sweep, point)
	if err != nil || at.Decides == nil {
		return nil
	}
	instance, _ := at.Declaration().Build(at.Params, at.NodeCount()) // the point has run
	return at.Decides.Refusal(kind, unmodeled.NewSetup(at.Declaration(), at.Params, instance, at.Layout()))
}

// unseenDamage returns the note for a goal on damage that no run of a point has done, or nil.
func (w *Swept) unseenDamage(g sweptGoal, point int) []caveats.Note {
	at, err := w.Sweep.cache.get(w.Sweep, point)
	if err != nil || at.System() != nil {
		return nil
	}
	instance, _ := at.Declaration().Build(at.Params, at.NodeCount()) // the point has run
	return metrics.UnseenDamage(instance, w.Table.Measures[g.metric].Name)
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
		leavesModel := (t.note.Topic == caveats.NotModeled || t.note.Topic == caveats.Unsynced) && t.runs[point] > 0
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
	// A store that promises linearizability has no stale read, whatever the faults.
	needsFault := isLoss(name) || name == meter.StaleName && !w.isLinearizableAt(point)
	hasFaults := w.Sweep.factsAt(point)&metrics.HasFaults != 0
	if b.Upper && needsFault && hasFaults && w.runsWith(point, func(e evidence) bool { return !e.Faultless }) == 0 {
		notes = append(notes, caveats.New(caveats.Untested, "no fault happened in any run").Unless("raise the duration, or add --crash leader"))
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
