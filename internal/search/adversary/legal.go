package adversary

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"lightcone/internal/search/shrink"
	"lightcone/sim"
)

// Minimizing changes faults outside any attack. This file says which changes keep a run within its model.

// MayInject reports whether a new fault or repair is legal at any time and however often, within the limits that [Model.Keeps]
// checks. That holds only for faults of links, crashes, pauses and jumps of clocks. The others add up, or count toward MaxFaulty.
func (m *Model) MayInject(a sim.Action) bool {
	var admitted sim.Action
	switch a := a.(type) {
	case sim.Heal, sim.Resume:
		return true
	case sim.Recover:
		return !m.NoRestarts
	case sim.Crash:
		return a.Node >= 0 && m.MayCrash(a.Node)
	case sim.Pause:
		isTimely := m.MaxDelay > 0 && !m.Stabilizes && !m.Untimely.Has(Pauses)
		admitted = onlyIf(a.Node >= 0 && m.Also.Has(Pauses) && !isTimely, a)
	case sim.StepClock:
		admitted = onlyIf(a.Node >= 0 && a.By > 0 && !m.BoundedClocks, a)
	case sim.Cut, sim.Block, sim.Hold:
		admitted, _ = m.admitLoss(a)
		admitted, _ = m.admitDelay(admitted)
	}
	if admitted != nil && m.Scope != nil {
		admitted = NewGuard(m).withinScope(admitted)
	}
	return admitted != nil && reflect.DeepEqual(admitted, a)
}

// Extent measures the faults of a run.
type Extent struct {
	first, last sim.Time // the start of the first outage that can end, and the end of the last
	// These are the longest. Holds that overlap count as one, since one may catch what another releases, and so do partitions.
	hold, cut, outage, pause time.Duration
	// These are the numbers of servers beyond the model's limits, which differ with the settings of a run.
	down    int // that are down, paused or otherwise faulty at once
	crashed int
}

// A span is the time of an outage.
type span struct{ from, to sim.Time }

// extend adds a span that starts no earlier to a series of overlapping ones, or begins a new series. It returns the series' length.
func (series *span) extend(s span) time.Duration {
	if s.from > series.to {
		series.from = s.from
	}
	series.to = max(series.to, s.to)
	return series.to.Sub(series.from)
}

// ExtentOf measures the faults of a run that ends at some time. The model must have a scope.
func (m *Model) ExtentOf(faults sim.Schedule, end sim.Time) Extent {
	x := Extent{first: sim.Never}
	var holds, cuts span
	var crashed []sim.NodeID
	busy := make([][]span, m.Servers)
	for _, outage := range shrink.Outages(faults) {
		fault := faults[outage[0]].Action
		if sim.Undo(fault) == nil {
			continue
		}
		s := span{faults[outage[0]].Time, end}
		if len(outage) > 1 {
			s.to = min(faults[outage[len(outage)-1]].Time, end)
		}
		x.first = min(x.first, s.from)
		x.last = max(x.last, s.to)
		id, hitsNode := sim.Subject(fault)
		hitsServer := hitsNode && id >= 0 && int(id) < m.Servers
		switch fault.(type) {
		case sim.Hold:
			x.hold = max(x.hold, holds.extend(s))
		case sim.Cut, sim.Block:
			x.cut = max(x.cut, cuts.extend(s))
		case sim.Pause:
			x.pause = max(x.pause, s.to.Sub(s.from))
		case sim.Crash, sim.CrashDuring:
			x.outage = max(x.outage, s.to.Sub(s.from))
			if hitsServer && !slices.Contains(crashed, id) {
				crashed = append(crashed, id)
			}
		}
		for _, id := range m.faultyBy(fault) {
			busy[id] = append(busy[id], span{s.from, s.to.Add(m.Scope.Settle)})
		}
	}
	if m.CrashesAreFaulty {
		x.crashed = max(len(crashed)-m.MaxFaulty, 0)
	}
	if m.MaxDown > 0 {
		x.down = max(mostAtOnce(busy)-m.MaxDown, 0)
	}
	return x
}

// faultyBy returns the servers that count toward MaxDown while a fault lasts.
func (m *Model) faultyBy(fault sim.Action) []sim.NodeID {
	servers := func(ids ...sim.NodeID) []sim.NodeID {
		return slices.DeleteFunc(slices.Clone(ids), func(id sim.NodeID) bool { return id < 0 || int(id) >= m.Servers })
	}
	if id, hitsNode := sim.Subject(fault); hitsNode {
		return servers(id)
	}
	cut, isCut := fault.(sim.Cut)
	if !isCut || !m.Scope.CountsCuts {
		return nil
	}
	from := servers(cut.From...)
	to := servers(cut.To...)
	if len(to) < len(from) {
		return to
	}
	return from
}

// mostAtOnce returns the most nodes that are within one of their spans at the same time.
func mostAtOnce(byNode [][]span) (most int) {
	for _, start := range slices.Concat(byNode...) {
		count := 0
		for _, spans := range byNode {
			if slices.ContainsFunc(spans, func(s span) bool { return s.from <= start.from && start.from < s.to }) {
				count++
			}
		}
		most = max(most, count)
	}
	return most
}

// Keeps reports whether the faults of an edited run stay within the model's scope, or go no further than those of the original
// run. That run may have faults of the scenario which the scope does not cover.
func (m *Model) Keeps(x, original Extent) bool {
	scope := m.Scope
	longestOutage := cmp.Or(scope.LongestOutage, Unbounded)
	if m.NoCrashes {
		longestOutage = 0
	}
	return x.first >= min(scope.From, original.first) &&
		x.last <= max(cmp.Or(scope.Until, sim.Never), original.last) &&
		x.hold <= max(scope.LongestHold, original.hold) &&
		x.cut <= max(scope.LongestCut, original.cut) &&
		x.outage <= max(longestOutage, original.outage) &&
		(x.pause <= original.pause || m.Also.Has(Pauses)) &&
		x.down <= original.down &&
		x.crashed <= original.crashed
}
