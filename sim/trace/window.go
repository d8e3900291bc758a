package trace

import (
	"slices"
	"sort"

	"lightcone/sim"
)

// Window returns the part of the fully recorded span between two times, both included, with at most maxEvents events.
// A zero for to or maxEvents means no limit. The crashes, pauses, partitions and roles that are in effect when the
// window begins precede it as landmarks (see [Header]). The header counts the omitted events.
func (t *Trace) Window(from, to sim.Time, maxEvents int) *Trace {
	recorded := t.extent()
	start := sort.Search(recorded.last, func(i int) bool {
		return i >= recorded.first && t.Events[i].Time >= from
	})
	end := sort.Search(recorded.last, func(i int) bool {
		return i >= start && to > 0 && t.Events[i].Time > to
	})
	if maxEvents > 0 && end-start > maxEvents {
		end = start + maxEvents
	}

	h := t.Header
	h.First = 0
	h.Last = 0
	h.Until = 0
	var landmarks []Event
	if 0 < start && start < end {
		landmarks = inForce(t.Events[:start])
		h.First = t.Events[start].ID
	}
	h.LeftBefore += uint64(start - len(landmarks))
	h.LeftAfter += uint64(len(t.Events) - end)
	if end < recorded.last {
		h.Limit = "events"
	}
	return &Trace{Header: h, Events: slices.Concat(landmarks, t.Events[start:end])}
}
