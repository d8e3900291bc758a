package trace

import (
	"cmp"
	"slices"
	"sort"

	"lightcone/sim"
)

// Window returns the part of the fully recorded span between two times, both included, with at most maxEvents events.
// A zero for to or maxEvents means no limit. The faults and roles that are in effect when the
// window begins precede it as landmarks (see [Header]). The header counts the omitted events.
func (t *Trace) Window(from, to sim.Time, maxEvents int) *Trace {
	recorded := t.extent()
	start := sort.Search(recorded.last, func(i int) bool {
		return i >= recorded.first && t.Events[i].Time >= from
	})
	end := sort.Search(recorded.last, func(i int) bool {
		return i >= start && to > 0 && t.Events[i].Time > to
	})
	isCut := maxEvents > 0 && end-start > maxEvents
	if isCut {
		end = start + maxEvents
	}

	h := t.Header
	h.First = 0
	h.Last = 0
	h.Until = 0
	var landmarks []Event
	if start > 0 && (start < end || from <= recorded.to) {
		landmarks = inForce(t.Events[:start])
		h.First = t.Events[start-1].ID + 1
		if start < end {
			h.First = t.Events[start].ID
		}
	}
	// A state lasts to the end of the window, even if nothing happens there.
	if until := min(cmp.Or(to, recorded.to), recorded.to); end > 0 && end < len(t.Events) && !isCut && until > t.Events[end-1].Time {
		h.Last = t.Events[end-1].ID
		h.Until = until
	}
	h.LeftBefore += uint64(start - len(landmarks))
	h.LeftAfter += uint64(len(t.Events) - end)
	if end < recorded.last {
		h.Limit = "events"
	}
	return &Trace{Header: h, Events: slices.Concat(landmarks, t.Events[start:end])}
}
