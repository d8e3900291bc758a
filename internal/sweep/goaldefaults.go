package sweep

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/setup/precedence"
	"lightcone/sim/measure"
)

// ourChoice says which default would decide a goal at a point, or returns "". proposed is the verdict of the estimate.
func (w *Swept) ourChoice(g sweptGoal, point int, proposed goal.Judgment) string {
	at, err := w.Sweep.cache.get(w.Sweep, point)
	if err != nil {
		return ""
	}
	if why := at.Layout().UnnamedZones(); why != "" && at.Failures().HasZones() {
		return why
	}
	facts := at.Question().Facts
	if proposed == goal.Met && facts&metrics.HasFaults == 0 && w.isStarterAmongFaults(point, at.Protocol) {
		return "only other columns have faults; give them to all with a flag such as --crash"
	}
	setsDuration := func(set string) bool { return precedence.Path(set) == "duration" && set != "duration=null" }
	// A point does not know that its scenario is a starter.
	isDefault := w.Sweep.root().DefaultDuration || w.Sweep.Scenario.Question().Facts&metrics.OurDuration != 0
	isOurs := isDefault && !slices.ContainsFunc(at.Set(), setsDuration)
	hasFixedFaults := facts&metrics.HasFaults != 0 && facts&metrics.FaultsRecur == 0
	staysMissed := proposed == goal.Missed && w.endsDown(point) // a longer run only adds to the outage
	if isOurs && proposed == goal.Met && w.natureOf(g).IsMedian() && hasLatePermanentFault(at) {
		return "most operations come before a permanent fault; give --duration, or an earlier time"
	}
	if !isOurs || !hasFixedFaults || staysMissed || !w.dependsOnDuration(g, point) {
		return ""
	}
	if w.natureOf(g).Kind == metrics.Damage {
		return "the default duration decides that share; give --duration"
	}
	return "the default duration decides that figure; give --duration, or bound the outage with rto"
}

// hasLatePermanentFault reports whether a fault without an end comes in the second half of a run, where a median misses it.
func hasLatePermanentFault(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool {
		isRepair := slices.Contains([]string{"recover", "resume", "heal"}, f.Kind)
		return f.At != nil && f.For == nil && !isRepair && *f.At >= s.Duration/2
	})
}

// isStarterAmongFaults reports whether a point is the starter of a protocol, in a comparison in which a file has faults.
func (w *Swept) isStarterAmongFaults(point int, protocol string) bool {
	vary := w.Sweep.Scenario.Vary
	if !w.Sweep.root().DefaultDuration || len(vary) == 0 || vary[0].Levels[w.Sweep.Point(point).Levels[0]].Label != protocol {
		return false
	}
	for other := range w.Sweep.size() {
		if at, err := w.Sweep.cache.get(w.Sweep, other); err == nil && at.Question().Facts&metrics.HasFaults != 0 {
			return true
		}
	}
	return false
}

// dependsOnDuration reports whether the verdict on a goal could change if the same faults came in a longer or a shorter run.
func (w *Swept) dependsOnDuration(g sweptGoal, point int) bool {
	n := w.natureOf(g)
	b := g.bounds[point]
	switch kind := w.Table.Kind(g.metric); {
	case n.Kind == metrics.Latency && (n.IsMedian() || n.Form == metrics.RunsMaximum):
		return false
	case n.Kind == metrics.Latency: // the operations that wait for an outage are a share of all
		return w.runsWith(point, func(run evidence) bool {
			return run.Downtime > 0 && run.LongestWait*millisecondsPerSecond >= b.Limit
		}) > 0
	case kind == measure.KindShare || kind == measure.KindTimeShare || kind == measure.KindNines:
		forbidsAny := b.Upper && b.Limit == 0
		isOfService := n.Kind != "" // the others, such as the share of agreeing replicas, need not recover from a fault
		return isOfService && !forbidsAny && !w.Table.Eventless(point, g.metric)
	}
	return false
}
