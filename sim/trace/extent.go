package trace

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// extent describes how much of a run a trace holds.
type extent struct {
	first, last int      // events with first <= index < last are recorded without gaps
	from, to    sim.Time // the time span that is fully recorded
	until       sim.Time // faults and roles are recorded up to this time, which is no earlier than the end of the span
}

// extent returns how much of the run the trace holds. Within the fully recorded span, only the kinds of events that the
// trace's level excludes are missing.
func (t *Trace) extent() extent {
	h := &t.Header
	x := extent{last: len(t.Events), to: h.End, until: h.End}
	if h.First > 0 {
		x.first = t.firstAfter(h.First - 1)
	}
	if h.Last > 0 && h.LeftAfter > 0 {
		x.last = max(t.firstAfter(h.Last), x.first)
	}
	if h.LeftBefore > 0 && x.first < len(t.Events) {
		x.from = t.Events[x.first].Time
	}
	if h.LeftAfter > 0 {
		x.to = x.from
		if x.last > x.first {
			x.to = t.Events[x.last-1].Time
		}
		switch {
		case h.Last == 0:
			x.until = x.to
		case h.Until > 0 && x.last == len(t.Events): // a window that is quiet at its end
			x.to = max(h.Until, x.to)
			x.until = x.to
			if x.first == x.last { // its start is not recorded
				x.from = x.to
			}
		case h.Until > 0:
			x.until = max(h.Until, x.to)
		}
	}
	return x
}

// stretchWords describes the part of the run that the trace holds, or returns "" if the trace is complete for its
// level.
func (t *Trace) stretchWords() string {
	h, x := &t.Header, t.extent()
	switch {
	case h.LeftBefore+h.LeftAfter == 0:
		return ""
	case x.until > x.to:
		return fmt.Sprintf("all events from %v to %v; after that only faults and role changes", x.from, x.to)
	}
	return fmt.Sprintf("all events from %v to %v", x.from, x.to)
}

// Whole returns the events in the fully recorded span of the trace. The caller must not modify them.
func (t *Trace) Whole() []Event {
	x := t.extent()
	return t.Events[x.first:x.last]
}

// firstEvents returns the trace truncated to its first n events.
func (t *Trace) firstEvents(n int) *Trace {
	short := &Trace{Header: t.Header, Events: t.Events[:n]}
	h := &short.Header
	h.LeftAfter += uint64(len(t.Events) - n)
	if h.Last == 0 || n < t.extent().last {
		h.Last = 0
		return short
	}
	h.Until = t.Events[n-1].Time
	return short
}

// firstAfter returns the index of the first event whose ID is greater than id.
func (t *Trace) firstAfter(id uint64) int {
	n, _ := slices.BinarySearchFunc(t.Events, id, func(e Event, id uint64) int {
		if e.ID <= id {
			return -1
		}
		return 1
	})
	return n
}
