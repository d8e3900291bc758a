package timeline

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// linkNotices finds the notices of finished writes. A process learns that a write is durable from a message that it sends to
// itself after the write. Such a message has a type that never travels between nodes.
func (r *Run) linkNotices(all []*handler) {
	travels := map[string]bool{}
	for _, h := range all {
		for _, e := range h.sends {
			if e.To != e.From {
				travels[r.typeOf(e)] = true
			}
		}
	}
	for _, h := range all {
		isToItself := h.Kind == sim.Deliver && h.From == h.Node && !h.isFromBelow
		if isToItself && r.hasWaitedForWrites(h) && !travels[r.typeOf(h.Event)] {
			h.isNotice = true
			h.cause.notices = append(h.cause.notices, h)
		}
	}
}

// hasWaitedForWrites reports whether the message of a handler was sent after all writes of its cause. A message that was sent
// before a write does not wait for it, which may be the very bug.
func (r *Run) hasWaitedForWrites(h *handler) bool {
	if h.cause == nil || h.cause.lastWrite == 0 {
		return false
	}
	// The Send event comes later than the call if the message has waited, perhaps only for an earlier write.
	called := cmp.Or(r.Watcher.calls[h.Link], h.Link)
	return called >= h.cause.lastWrite
}

// withoutPlainNotices leaves out the notices that only release the messages of the step that has written. That step shows them.
func withoutPlainNotices(all []*handler) []*handler {
	leadsToMark := map[*handler]bool{}
	for _, h := range all {
		leadsToMark[h.cause] = leadsToMark[h.cause] || h.marked
	}
	return slices.DeleteFunc(slices.Clone(all), func(h *handler) bool {
		if !h.isNotice || h.marked || h.effects != nil {
			return false
		}
		isDeciding := h.share.paths != nil && h.sends == nil
		return !isDeciding && (!leadsToMark[h] || h.changes == nil)
	})
}
