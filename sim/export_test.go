package sim

import (
	"fmt"
	"slices"
)

// UseRadix switches the world to the radix heap, regardless of how many events are pending.
func UseRadix(w *World) {
	if w.pending.queue.radix != nil {
		return
	}
	w.finishLazyPop()
	w.pending.queue.grow(treeLimit+1, w.now)
	w.pending.queue.radix.prefetch = w.prefetch
	w.updateSlowPaths()
}

// InRadix reports whether the world uses the radix heap.
func InRadix(w *World) bool { return w.pending.queue.radix != nil }

// PendingSlots returns the number of slots that the world has allocated, which is the peak number of pending events.
func PendingSlots(w *World) int { return len(w.pending.slots) }

// MessageRand returns the stream that decides the fate of a message.
func MessageRand(w *World, m MessageName) Rand {
	return Rand{key: w.net.randKey + uint64(m.From)*fromStep + uint64(m.To)*toStep + m.K*kStep}
}

// StreamAt returns the stream with the given key.
func StreamAt(key uint64) Rand { return Rand{key: key} }

// Audit reports a slot that is leaked or used twice. Each slot must be free, in the queue, or in a node's backlog.
func Audit(w *World) error {
	w.finishLazyPop()
	queued, held, free := make([]int, len(w.pending.slots)), make([]int, len(w.pending.slots)), make([]int, len(w.pending.slots))
	for i := w.pending.free; i != noSlot; i = uint32(w.pending.slots[i].causeID) {
		if free[i]++; free[i] > 1 {
			return fmt.Errorf("slot %d is free twice", i)
		}
	}
	count := func(k key) { queued[k.slot()]++ }
	if h := w.pending.queue.radix; h != nil {
		for _, k := range slices.Concat(h.inOrder[h.head:], h.outOfOrder) {
			count(k)
		}
		for _, c := range h.buckets {
			for ; c != nil; c = c.next {
				for _, k := range c.keys[:c.n] {
					count(k)
				}
			}
		}
	} else {
		for i, k := range w.pending.queue.tree.leaves() {
			if k == noKey {
				continue
			}
			if int(k.slot()) != i {
				return fmt.Errorf("leaf %d has the key of slot %d", i, k.slot())
			}
			count(k)
		}
	}
	for _, x := range w.extras {
		if x == nil {
			continue
		}
		for _, i := range x.backlog {
			held[i]++
		}
		for _, j := range x.jobs.queue {
			if !w.isStaleTimer(j) {
				held[j.slot]++
			}
		}
		if x.processor != nil {
			for _, j := range x.processor.outbox {
				if j.slot != noSlot {
					held[j.slot]++
				}
			}
		}
		for _, s := range x.store.stalled {
			if s.writeNumber == 0 {
				held[s.slot]++
			}
		}
	}
	for i := range w.pending.slots {
		s := &w.pending.slots[i]
		timer := s.kind == slotTimer || s.kind == slotDeadTimer
		switch {
		case free[i] > 0 && (queued[i] > 0 || held[i] > 0):
			return fmt.Errorf("slot %d (kind %d) is free, queued %d times and held %d times", i, s.kind, queued[i], held[i])
		case free[i] == 0 && queued[i]+held[i] == 0:
			return fmt.Errorf("slot %d (kind %d) is leaked", i, s.kind)
		case free[i] == 0 && (held[i] > 1 || !timer && queued[i]+held[i] > 1):
			return fmt.Errorf("slot %d (kind %d) is queued %d times and held %d times", i, s.kind, queued[i], held[i])
		case free[i] == 0 && timer && int(s.queueRefs) != queued[i]+held[i]:
			return fmt.Errorf("the timer in slot %d has %d keys, and is queued %d times and held %d times", i, s.queueRefs, queued[i], held[i])
		}
	}
	return nil
}

// Seal checksums v as strict mode does. It returns the checksum's fingerprint, and a function that checks the checksum.
func Seal(w *World, v any) (print uint64, broken func() bool) {
	s := w.checksum(v)
	return s.hash, func() bool { return w.isModified(s) }
}

const DefaultSize = defaultSize

// AuditCost returns the number of pieces of memory that strict mode watches, and the work of its audits so far.
func (w *World) AuditCost() (pieces int, work uint64) {
	return len(w.strict.delivered.pieces), w.strict.delivered.spent
}
