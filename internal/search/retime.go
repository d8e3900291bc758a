package search

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
)

// This file has the passes that shorten a trial and move its faults.

// endSooner tries to end the run at half the time of the failure, shortly after the failure, or at three quarters of the
// run's length.
func (m *minimizer) endSooner() {
	for traits := m.traits(); traits.Shorten; {
		o := m.outcome
		var changes []change
		for _, end := range []sim.Time{o.FailedAt / 2, o.FailedAt + o.FailedAt/8, o.End * 3 / 4} {
			if end > traits.Shortest && end < o.End {
				t := m.best
				t.Until = end
				t.Faults = Before(t.Faults, end)
				t.Branches = Before(t.Branches, end)
				changes = append(changes, change{Trial: t})
			}
		}
		if !m.tryEach(changes...) {
			return
		}
	}
}

// skipping returns the best trial with the time span [from, to) cut out, along with the outages inside that span.
func (m *minimizer) skipping(from, to sim.Time) change {
	t, waits := m.best, m.traits().Waits
	at := func(u sim.Time) sim.Time { return u - min(max(u-from, 0), to-from) }
	kept := slices.DeleteFunc(Outages(t.Faults), func(o sim.Schedule) bool {
		unrepaired := len(o) == 1 && sim.Undo(o[0].Action) != nil
		lasts := unrepaired || waits != nil && waits(o[0].Action)
		return o[0].Time > from && o[len(o)-1].Time < to && !lasts
	})
	t.Faults = Retimed(Merge(kept...), at)
	t.Branches = Retimed(t.Branches, at)
	t.Until = at(cmp.Or(t.Until, m.outcome.End+1))
	return change{t, from}
}

// skipTime tries to cut out the start of the run, and much of each long gap between faults.
func (m *minimizer) skipTime() {
	const minimum = sim.Time(10 * time.Millisecond) // shorter waits are not worth a run
	for end := m.outcome.End; end > minimum && m.traits().Timing == Free; end = m.outcome.End {
		changes := []change{
			m.skipping(0, end*7/8), m.skipping(0, end*3/4), m.skipping(0, end/2),
			m.skipping(end/8, end/2), m.skipping(end/2, end*3/4),
		}
		from := sim.Time(0)
		for _, e := range m.best.Faults {
			if wait := e.Time - from; wait > max(end/4, minimum) {
				changes = append(changes, m.skipping(from+wait/2, e.Time))
			}
			from = e.Time
		}
		if !m.tryEach(changes...) {
			return
		}
	}
}

// earlierFaults moves each fault and repair as early as possible, to a precision of about 1/16.
func (m *minimizer) earlierFaults() {
	timing := m.traits().Timing
	if timing == Fixed {
		return
	}
	// Moving the first entry moves them all, and keeps the gaps between them.
	for i := 0; i < len(m.best.Faults) && (i == 0 || timing == Free); i++ {
		for i < len(m.best.Faults) && m.tryEach(m.advancing(i)...) {
		}
	}
	m.endSooner()
}

// advancing returns candidates in which the i-th entry of the faults comes earlier, the earliest first. For each distance,
// one candidate moves the entry together with all later ones, and another moves it alone. The order does not change.
func (m *minimizer) advancing(i int) (changes []change) {
	const minimum = sim.Time(100 * time.Microsecond)
	at := m.best.Faults[i].Time
	gap := at
	if i > 0 {
		gap -= m.best.Faults[i-1].Time
	}
	for _, by := range []sim.Time{gap - gap/64, gap - gap/4, gap / 2, gap / 4, gap / 8, gap / 16} {
		if by < max(at/16, minimum) {
			break
		}
		changes = append(changes, m.skipping(at-by, at))
		if t := m.best; m.traits().Timing == Free {
			t.Faults = slices.Clone(t.Faults)
			t.Faults[i].Time -= by
			changes = append(changes, change{t, at - by})
		}
	}
	return changes
}

// roundTimes rounds the time of each fault up, as coarsely as it can.
func (m *minimizer) roundTimes() {
	for i := 0; i < len(m.best.Faults) && m.traits().Timing == Free; i++ {
		t, was := m.best, m.best.Faults[i].Time
		units := slices.DeleteFunc([]sim.Time{1e7, 1e6, 1e5, 1e3}, func(unit sim.Time) bool { return unit > was/10 })
		m.try(len(units), func(k int) change {
			round := (was + units[k] - 1) / units[k] * units[k]
			c := change{Trial: t}
			c.Faults = Retimed(t.Faults, func(u sim.Time) sim.Time {
				if u < was {
					return u
				}
				return max(u, round+min(u-was, 1)) // keep later entries later
			})
			return c
		})
	}
}
