package scenario

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/uptime"
	"lightcone/internal/analysis/followup"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// follower is implemented by [Books] that follow their system's pending operations themselves.
type follower interface{ FollowUnder(followup.Faults) }

// mayFollow reports whether the run's pending operations may be followed past its end. A Quick run has no metrics that
// would need that. Programs cannot go on, since they are stopped before their results are read.
func (r *running) mayFollow() bool {
	s := r.plan.Scenario
	return !r.Quick && s.Clients != nil && s.Duration > 0 && s.Hosts() == nil
}

// faultsToFollow returns the run's faults, with a way to learn when the active ones would end.
func (p *Plan) faultsToFollow() followup.Faults {
	if p.edits != nil { // the faults are no longer those of the scenario
		return followup.Faults{}
	}
	return followup.Faults{Planned: p.Faults, Longer: func(until sim.Time) fault.Plan {
		longer := *p.Scenario
		longer.Duration = document.Duration(until)
		plan, _ := longer.DrawFaults(p.Seed) // without a plan, the faults stay active
		return plan
	}}
}

// Waits returns the operations as the metrics count them, and how long the client of each waited, for lightcone's own packages.
// Unlike History, it has the outcomes that came after the end of the run.
func (o *Outcome) Waits() (check.History, []kv.Wait) {
	if o.followed != nil {
		return o.followed, o.waits
	}
	return o.History, o.waits
}

// follow continues the world until the clients' pending operations have ended, and updates the metrics that depend on
// their outcomes. It must come after everything else that reads the world.
func (r *running) follow(w *sim.World, o *Outcome) {
	isPending := func(wait kv.Wait) bool { return wait.UnderWay }
	if r.clients == nil || !slices.ContainsFunc(o.waits, isPending) {
		return
	}
	p := r.plan
	h, waits, ok := followup.Clients(w, p.faultsToFollow(), r.clients, o.History, o.waits)
	if !ok {
		return
	}
	o.followed = h
	o.waits = waits
	measured := measure.Span{From: sim.Time(p.Scenario.WarmUp), To: o.Result.Now}
	seen := meter.SeenUntil(h, waits, p.Config.Nodes, measured, p.Scenario.Clients.patience())
	all, successes, _ := clientMetrics(seen)
	updated := append(p.withinRun(slices.Concat(all, successes)), p.readsAndWrites(seen)...)
	if o.Has(result.ByRequestName) && o.Served != nil {
		updated = append(updated, result.Requested(o.Served, uptime.Requests(h, seen)))
	}
	o.update(updated)
}

// update replaces the clients' metrics, except those on which a study has based its verdicts.
func (o *Outcome) update(metrics []result.Measure) {
	// This metric exists only while some operation counts as unanswered, and comes after the availability.
	o.Measures = slices.DeleteFunc(o.Measures, func(m result.Measure) bool { return m.Name == meter.EndedName })
	previous := -1
	for _, m := range metrics {
		i := slices.IndexFunc(o.Measures, func(old result.Measure) bool { return old.Name == m.Name })
		switch {
		case i < 0:
			i = previous + 1
			o.Measures = slices.Insert(o.Measures, i, m)
		case !slices.Contains(o.studied, m.Name):
			m.Expected = o.Measures[i].Expected
			o.Measures[i] = m
		}
		previous = i
	}
}
