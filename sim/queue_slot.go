package sim

import (
	"fmt"
	"slices"
)

// pendingEvents holds the events that have yet to happen. Each event has a slot, and the queue orders the slots.
type pendingEvents struct {
	queue     queue
	slots     []slot
	checksums []checksum // in strict mode, the checksum of the message in each slot

	free         uint32 // the head of the list of free slots; noSlot if the list is empty
	lazilyPopped uint32 // the slot of an executed event that is still in the queue, for the next event to reuse; or noSlot

	scheduled  uint64 // the number of events so far, which breaks ties in time
	timersSet  uint64
	prefetched uint64 // never read; storing the loaded values keeps the compiler from removing the loads
}

// slot holds one pending event. It fits in one cache line.
type slot struct {
	value     any
	words     Words  // an unboxed message; for a timer, see timer.go; for a write or a job, its number
	causeID   uint64 // the record that caused the event; in a free slot, the next free slot
	to        NodeID
	from      NodeID // for a timer, the incarnation that set it
	number    uint32 // for a message, MessageName.K; for other uses, see slotKind and generation
	queueRefs uint16 // for a timer: its entries in the event queue, plus one if it waits at its node; see also isForIncarnation
	kind      slotKind
	copy      uint8
}

// slotKind says what kind of event a slot holds. Each stage of a message has two kinds, for a Message and for Words,
// which must be adjacent (see changeStage). The kinds of an arriving message must come first (see canDeliverDirectly).
type slotKind uint8

const (
	slotMessage slotKind = iota
	slotWords
	slotTimer
	slotDeadTimer // a timer that was canceled or has fired but is still queued, or an expired timer in a node's backlog
	slotFault     // number is the fault's index
	slotWriteDone // a write completes
	slotUnsent    // a message that waits for a write or a processor; number is the sender's incarnation
	slotUnsentWords
	slotBacklog // a message that has waited in the backlog of its receiver
	slotBacklogWords
	slotWorkedOn // a message that a slow receiver has finished working on
	slotWorkedOnWords
	slotJobDone // a node that is slow or has a processor finishes a job
	slotAction  // value is an action that belongs to no Fault
)

const noSlot = ^uint32(0)

// changeStage moves the message in s from one stage of its life to another, such as from slotMessage to slotBacklog. A boxed
// message stays boxed and Words stay unboxed, because each stage's kind for Words directly follows its kind for a Message.
func (s *slot) changeStage(from, to slotKind) { s.kind += to - from }

// isTimer reports whether the slot holds a timer, even one that will never fire.
func (s *slot) isTimer() bool { return s.kind == slotTimer || s.kind == slotDeadTimer }

// senderIncarnation returns the incarnation in which the sender of an unsent message called Env.Send.
func (s *slot) senderIncarnation() uint32 { return s.number }

// storeSenderIncarnation sets what senderIncarnation returns. An unsent message has no number yet, so that field is free.
func (s *slot) storeSenderIncarnation(incarnation uint32) { s.number = incarnation }

// isForIncarnation reports whether a message that has waited at its receiver had reached the given incarnation. The low 16
// bits are enough, since the message stays in the event queue for only an instant.
func (s *slot) isForIncarnation(incarnation uint32) bool { return s.queueRefs == uint16(incarnation) }

// storeReceiverIncarnation sets what isForIncarnation compares with. Only timers count references, so that field is free.
func (s *slot) storeReceiverIncarnation(incarnation uint32) { s.queueRefs = uint16(incarnation) }

// writeNumber returns the number of the write that a slotWriteDone completes.
func (s *slot) writeNumber() uint64 { return s.words.A }

// storeWriteNumber sets what writeNumber returns.
func (s *slot) storeWriteNumber(number uint64) { s.words.A = number }

// jobGeneration returns the jobQueue.generation at which a slotJobDone was scheduled.
func (s *slot) jobGeneration() uint64 { return s.words.A }

// storeJobGeneration sets what jobGeneration returns.
func (s *slot) storeJobGeneration(generation uint64) { s.words.A = generation }

// nextFree returns the slot that follows a free slot in the free list, or noSlot.
func (s *slot) nextFree() uint32 { return uint32(s.causeID) }

// storeNextFree sets what nextFree returns.
func (s *slot) storeNextFree(i uint32) { s.causeID = uint64(i) }

// alter replaces the message in a slot. The new message stays unboxed only if both it and the old one are Words.
func (s *slot) alter(m Message) {
	if words, ok := m.(Words); ok && s.kind == slotWords {
		s.words = words
		return
	}
	s.kind = slotMessage
	s.value = m
}

// message returns the message in a slot as a value.
func (s *slot) message() any {
	if s.kind == slotWords || s.kind == slotUnsentWords {
		return s.words
	}
	return s.value
}

// deliveryWord packs the kind Deliver, the copy and the receiver of a message into one word for the digest.
func (s *slot) deliveryWord() uint64 {
	return uint64(Deliver)<<56 | uint64(s.copy)<<48 | uint64(uint32(s.to))
}

// originWord packs the sender and the number of a message into one word for the digest.
func (s *slot) originWord() uint64 { return uint64(uint32(s.from))<<32 | uint64(s.number) }

// nextRank returns the tie-breaker for the event in slot i, so that simultaneous events run in the order in which they
// were scheduled. The slot's index is only in the low bits, so the way in which slots are reused cannot affect a run.
func (w *World) nextRank(i uint32) uint64 {
	w.pending.scheduled++
	if w.pending.scheduled > seqMask {
		panic(limitHit{text: "2^40 events scheduled"})
	}
	return w.pending.scheduled<<slotBits | uint64(i)
}

// shuffledRank returns a random tie-breaker for the event in slot i, to shuffle simultaneous events. a and b name the
// event, and key its random stream. The top bit is set, so the result sorts after the ranks of events that are not
// shuffled.
func (w *World) shuffledRank(a, b uint64, i uint32) uint64 {
	r := NewRand(w.cfg.Seed, forTie, a, b)
	return (1<<63|r.Uint64())&^slotMask | uint64(i)
}

// allocSlot returns a slot for a new event. It prefers the slot of the event that is being executed (see popEvent), then
// a free one, and otherwise adds a slot. Adding one may move all slots in memory, and may switch the queue to the radix
// heap.
func (w *World) allocSlot() uint32 {
	if i := w.pending.lazilyPopped; i != noSlot {
		w.pending.lazilyPopped = noSlot
		return i
	}
	if i := w.pending.free; i != noSlot {
		w.pending.free = w.pending.slots[i].nextFree()
		return i
	}
	n := len(w.pending.slots)
	if n >= w.cfg.Limits.Pending {
		panic(limitHit{text: fmt.Sprintf("%d events pending", w.cfg.Limits.Pending)})
	}
	if n == cap(w.pending.slots) {
		// Double the capacity. append grows by only 25%, which would waste most allocations on copying.
		w.pending.slots = slices.Grow(w.pending.slots, max(n, 16))
	}
	w.pending.slots = append(w.pending.slots, slot{})
	if w.cfg.Strict {
		w.pending.checksums = append(w.pending.checksums, checksum{})
	}
	if n >= int(w.pending.queue.tree.size) {
		w.pending.queue.grow(n+1, w.now)
		if w.pending.queue.radix != nil && w.pending.queue.radix.prefetch == nil { // grow has just switched
			w.pending.queue.radix.prefetch = w.prefetch
			w.updateSlowPaths()
		}
	}
	return uint32(n)
}

// unallocSlot gives back a slot that allocSlot returned and that was never queued. If the slot still has the queue entry
// of its previous event, it is marked as lazily popped again. Only one slot can have that mark, so if another has it,
// the entry is removed.
func (w *World) unallocSlot(i uint32) {
	if w.hasLeftoverEntry(i) {
		if w.pending.lazilyPopped == noSlot {
			w.pending.slots[i].value = nil
			w.pending.lazilyPopped = i
			return
		}
		w.pending.queue.tree.remove(i)
	}
	w.freeSlot(i)
}

// keepOutOfQueue must be called for a slot from allocSlot whose event waits outside the event queue. A reused slot still
// has the entry of its previous event, which would execute the new event at once (TestProcessorsUnderRandomFaults).
func (w *World) keepOutOfQueue(i uint32) {
	if w.hasLeftoverEntry(i) {
		w.pending.queue.tree.remove(i)
	}
}

// hasLeftoverEntry reports whether a slot from allocSlot still has the queue entry of its previous event, which was
// popped lazily. Only a tournament tree pops lazily.
func (w *World) hasLeftoverEntry(i uint32) bool {
	return w.pending.queue.radix == nil && w.pending.queue.tree.leaves()[i] != noKey
}

// freeSlot puts a slot on the free list.
func (w *World) freeSlot(i uint32) {
	s := &w.pending.slots[i]
	s.value = nil
	s.storeNextFree(w.pending.free)
	w.pending.free = i
}

// popEvent removes the earliest event, which is in slot i, from the queue, and makes its slot reusable. With a tournament
// tree, the entry stays until a new event overwrites it or finishLazyPop removes it. That saves an update of the tree for
// most events.
func (w *World) popEvent(i uint32) {
	if w.pending.queue.radix != nil {
		w.pending.queue.radix.pop()
		w.freeSlot(i)
		return
	}
	w.pending.lazilyPopped = i
}

// finishLazyPop removes the last executed event from the queue and frees its slot, unless a new event has reused the slot.
func (w *World) finishLazyPop() {
	if w.pending.lazilyPopped != noSlot {
		w.removeLazilyPopped()
	}
}

// removeLazilyPopped removes the lazily popped slot from the tree, and frees it. It is separate so that finishLazyPop is inlined.
func (w *World) removeLazilyPopped() {
	w.pending.queue.tree.remove(w.pending.lazilyPopped)
	w.freeSlot(w.pending.lazilyPopped)
	w.pending.lazilyPopped = noSlot
}

// popKeepingSlot removes the earliest event, which is in slot i, from the queue. The slot stays in use.
func (w *World) popKeepingSlot(i uint32) {
	if w.pending.queue.radix != nil {
		w.pending.queue.radix.pop()
		return
	}
	w.pending.queue.tree.remove(i)
}

// prefetch loads the slots and nodes of events that are due soon, all at once so that the cache misses overlap. Go has no
// portable prefetch instruction, so it reads one field of each. The sum means nothing.
func (w *World) prefetch(keys []key) {
	var loaded uint64
	for _, k := range keys {
		loaded += uint64(w.pending.slots[k.slot()].to)
	}
	for _, k := range keys {
		loaded += uint64(w.nodes[w.pending.slots[k.slot()].to].incarnation)
	}
	w.pending.prefetched = loaded
}

// largeTree is the number of leaves at which a tournament tree, together with its slots and nodes, no longer fits in
// the CPU cache.
const (
	largeTree     = 1 << 13
	prefetchEvery = 16 // events between two calls of prefetchNearRoot
)

// prefetchNearRoot loads the data of upcoming events into the CPU cache, when the event queue is a large tournament tree.
// One level near the root holds the earliest event of each of 32 subtrees, and most upcoming events are among those. As
// in prefetch, the sum of the loaded fields means nothing.
func (w *World) prefetchNearRoot() {
	t := &w.pending.queue.tree
	var to [2 * prefetchEvery]NodeID
	var loaded uint64
	// Load each event's slot, its leaf and the leaf's parent. The level with 32 tree nodes starts at index 32.
	for n, k := range t.nodes[len(to) : 2*len(to)] {
		if i := k.slot(); int(i) < len(w.pending.slots) { // the subtree is not empty
			to[n] = w.pending.slots[i].to
			loaded += t.nodes[t.size+i].time + t.nodes[(t.size+i)/2].time
		}
	}
	// Load each receiver, and the slot of its latest timer, which its handler may reset.
	for _, id := range to {
		if uint(id) < uint(len(w.nodes)) {
			loaded += w.pending.slots[w.nodes[id].latestTimerSlot].causeID
		}
	}
	w.pending.prefetched = loaded
}
