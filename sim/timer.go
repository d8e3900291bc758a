package sim

import (
	"fmt"
	"math"
	"time"
)

// Timers are lazy. A pending timer's slot holds its deadline, and the time of its entry in the event queue (queuedAt).
// The two differ after the timer is postponed: the entry stays in place and is moved only when it reaches the front of
// the queue. Reset, and Cancel followed by After, therefore cost only a few stores, and the trace is the same as if the
// entry had moved at once. The entry's time is never later than the deadline.

const generationBits = 40 // the bits of a Timer, above the slot, that hold the timer's number

// generation returns the number of the timer in s, which tells it apart from its node's earlier timers in the same slot. The
// slot has no room for another field, so the number's 40 bits are spread over the fields copy and number.
func (s *slot) generation() uint64 { return uint64(s.copy)<<32 | uint64(s.number) }

// storeGeneration sets what generation returns, to the low 40 bits of n.
func (s *slot) storeGeneration(n uint64) {
	s.number = uint32(n)
	s.copy = uint8(n >> 32)
}

// deadline returns the key at which the timer in s must fire.
func (s *slot) deadline() key { return key{s.words.A, s.words.B} }

// storeDeadline sets the key at which the timer in s must fire. It does not update the event queue.
func (s *slot) storeDeadline(k key) {
	s.words.A = k.time
	s.words.B = k.rank
}

// queuedAt returns the time of the timer's entry in the event queue, or inJobQueue. The entry is earlier than the deadline
// if the timer was postponed.
func (s *slot) queuedAt() uint64 { return s.words.C }

// storeQueuedAt sets what queuedAt returns.
func (s *slot) storeQueuedAt(t uint64) { s.words.C = t }

// setterIncarnation returns the incarnation in which the node set the timer in s.
func (s *slot) setterIncarnation() uint32 { return uint32(s.from) }

// storeSetterIncarnation sets what setterIncarnation returns.
func (s *slot) storeSetterIncarnation(incarnation uint32) { s.from = NodeID(incarnation) }

// spareTimerSlot returns the slot of a canceled timer that is still queued and that the node's next timer can reuse, or
// noSlot. The field holds the slot plus one, so that its zero value means noSlot.
func (n *node) spareTimerSlot() uint32 { return n.spareTimer - 1 }

// storeSpareTimerSlot sets what spareTimerSlot returns.
func (n *node) storeSpareTimerSlot(i uint32) { n.spareTimer = i + 1 }

// moveToJobQueue marks the timer in s as waiting in its node's job queue. The job counts as one of the timer's queueRefs.
func (s *slot) moveToJobQueue() {
	s.words.B = 0 // no key has this rank, so any entry that is left in the event queue is stale
	s.storeQueuedAt(inJobQueue)
}

// dueTime returns the true time at which d will have passed on the node's clock.
func (w *World) dueTime(id NodeID, d time.Duration) Time {
	d = max(d, 0)
	if w.nodes[id].status&statusOwnClock == 0 {
		return w.now.Add(d)
	}
	c := w.extras[id].clock
	l := c.Read(w.now)
	at := l + Local(d)
	if at < l { // the sum has overflowed
		return lastInstant
	}
	// A coarse clock shows one reading for a while, and When returns the start of that interval. That may be in the past
	// (TestTimersOnACoarseClock).
	return max(c.When(at), w.now)
}

// setTimer implements Env.After. The Timer that it returns holds the index of the timer's slot, and a generation that
// tells it apart from earlier timers in that slot.
func (w *World) setTimer(id NodeID, d time.Duration, tag any) Timer {
	n := &w.nodes[id]
	fastPath := w.plainTimers(id)
	due := w.now + Time(max(d, 0))
	if !fastPath || uint64(due) >= uint64(Never) { // the second test catches an overflow
		due = min(w.dueTime(id, d), lastInstant)
	}
	// Reuse the node's canceled timer, as if that timer were postponed. This works only if its queue entry is not later
	// than the new deadline; otherwise the new timer would fire late (TestResetEqualsCancelAndAfter).
	i := n.spareTimerSlot()
	needsSlot := i == noSlot || w.pending.slots[i].queuedAt() > uint64(due)
	if needsSlot {
		i = w.allocSlot()
	} else {
		n.storeSpareTimerSlot(noSlot)
	}
	w.pending.timersSet++
	n.latestTimerSlot = uint16(i) // only a hint for prefetching, so it may be truncated
	s := &w.pending.slots[i]
	s.kind = slotTimer
	s.to = id
	s.storeSetterIncarnation(n.incarnation)
	s.value = tag
	generation := w.pending.timersSet
	if w.cfg.Shuffle { // the generation keys the timer's rank, which the timers of other nodes must not change
		extras := w.extrasOf(id)
		extras.timersSet++
		generation = extras.timersSet
	}
	s.storeGeneration(generation)
	if fastPath { // armTimer, without shuffling and observers
		w.totals.lastEventID++
		s.storeDeadline(key{uint64(due), w.nextRank(i)})
		s.causeID = w.totals.lastEventID
	} else {
		w.armTimer(i, s, due)
	}
	if needsSlot { // a reused slot keeps its queue entry, which discardStale moves to the deadline later
		s.queueRefs = 1
		s.storeQueuedAt(uint64(due))
		w.pending.queue.push(key{uint64(due), s.deadline().rank})
	}
	generation &= 1<<generationBits - 1
	return Timer(generation<<slotBits | uint64(i))
}

// setDeadline stores a new due time and tie-breaker in a timer's slot, and returns the tie-breaker. It does not update the
// event queue.
func (w *World) setDeadline(i uint32, s *slot, due Time) (rank uint64) {
	rank = w.nextRank(i)
	if w.cfg.Shuffle {
		const isTimer = 1 << 63 // keeps timers apart from messages, which use the same family of random streams
		owner := isTimer | uint64(uint32(s.to))
		timerAndDue := mix(uint64(due)) + s.generation()
		rank = w.shuffledRank(owner, timerAndDue, i)
	}
	s.storeDeadline(key{uint64(due), rank})
	return rank
}

// armTimer sets a timer's due time, as setDeadline does, and also records a TimerSet event.
func (w *World) armTimer(i uint32, s *slot, due Time) (rank uint64) {
	rank = w.setDeadline(i, s, due)
	w.totals.lastEventID++
	s.causeID = w.totals.lastEventID
	if w.hasSubscriber(TimerSet) {
		w.notify(Event{Kind: TimerSet, Node: s.to, At: due, Value: s.value})
	}
	return rank
}

// pendingTimer returns the slot of a node's timer, or nil if the timer is not pending.
func (w *World) pendingTimer(id NodeID, t Timer) *slot {
	i := uint64(t) & slotMask
	if i >= uint64(len(w.pending.slots)) || t == 0 {
		return nil
	}
	s := &w.pending.slots[i]
	// Slots are reused. Without the generation, an old Timer would name the slot's new timer
	// (TestStaleTimersAreNoTimers). Without the incarnation, a timer from before a crash would count as pending
	// (TestACrashEndsTimersAndTheirNames).
	generation := uint64(t) >> slotBits
	if s.kind != slotTimer || s.generation() != generation || s.to != id || s.setterIncarnation() != w.nodes[id].incarnation {
		return nil
	}
	return s
}

// resetTimer implements Env.Reset: it moves the deadline of a pending timer to d from now, and returns false if the
// timer is not pending.
func (w *World) resetTimer(id NodeID, t Timer, d time.Duration) bool {
	s := w.pendingTimer(id, t)
	if s == nil {
		return false
	}
	i := uint32(uint64(t) & slotMask)
	// The common case is to postpone a timer, which leaves its queue entry in place: discardStale moves the entry when it
	// reaches the front. This is the code below, inlined, unless the sum overflows.
	if due := uint64(w.now) + uint64(max(d, 0)); s.queuedAt() <= due && due < uint64(Never) && w.plainTimers(id) {
		w.totals.lastEventID++
		s.storeDeadline(key{due, w.nextRank(i)})
		s.causeID = w.totals.lastEventID
		return true
	}
	due := min(w.dueTime(id, d), lastInstant)
	rank := w.armTimer(i, s, due)
	w.requeueIfEarlier(s, key{uint64(due), rank})
	return true
}

// plainTimers reports whether a node's timers can take the fast path: they run on true time, are not shuffled and are
// not observed.
func (w *World) plainTimers(id NodeID) bool {
	return w.nodes[id].status&statusOwnClock == 0 && !w.cfg.Shuffle && !w.hasSubscriber(TimerSet)
}

// requeueIfEarlier makes sure that a timer that was just rescheduled to k fires on time. An earlier queue entry can
// stay, since discardStale moves it when it reaches the front. A later entry cannot, so k is pushed. The same holds for
// a timer in its node's job queue, whose queuedAt is later than every time.
func (w *World) requeueIfEarlier(s *slot, k key) {
	if k.time >= s.queuedAt() {
		return
	}
	if s.queueRefs == math.MaxUint16 {
		panic(limitHit{text: fmt.Sprintf("a timer on %v was reset to an earlier time %d times", s.to, s.queueRefs)})
	}
	w.pending.queue.push(k) // a tournament tree moves the existing entry; a radix heap gains a second one
	// A timer that leaves the job queue trades that reference for the new entry, so its count stays the same.
	if w.pending.queue.radix != nil && s.queuedAt() != inJobQueue {
		s.queueRefs++
	}
	s.storeQueuedAt(k.time)
}

// cancelTimer implements Env.Cancel. It marks the timer as dead, and then keeps its slot for reuse, frees it, or leaves
// it to discardStale.
func (w *World) cancelTimer(id NodeID, t Timer) bool {
	s := w.pendingTimer(id, t)
	if s == nil {
		return false
	}
	w.totals.lastEventID++
	if w.hasSubscriber(TimerStopped) {
		w.notify(Event{Kind: TimerStopped, Node: id, Link: s.causeID, Value: s.value})
	}
	s.kind = slotDeadTimer
	s.value = nil
	i := uint32(uint64(t) & slotMask)
	switch n := &w.nodes[id]; {
	case s.queuedAt() == inJobQueue: // the timer has expired, and waits in its node's job queue
		w.releaseTimerRef(i, s)
	case n.spareTimerSlot() == noSlot: // the node's next timer can reuse the slot and its queue entry
		n.storeSpareTimerSlot(i)
	case w.pending.queue.radix == nil: // a radix heap cannot remove the entry, and leaves it to discardStale
		w.pending.queue.tree.remove(i)
		w.freeSlot(i)
	}
	return true
}

// releaseTimerRef drops the reference that a node's backlog or job queue has to a timer that will never fire. It frees
// the slot if the event queue has no entry for it either.
func (w *World) releaseTimerRef(i uint32, s *slot) {
	s.value = nil
	s.queueRefs--
	if s.queueRefs == 0 {
		w.freeSlot(i)
	}
}

// discardStale reports whether the earliest queue entry, k, which belongs to the timer in s, is stale because the timer
// was canceled, reset or lost in a crash. If so, it moves the entry to the timer's new deadline, or removes it. A radix
// heap can hold several entries for one timer, which queueRefs counts.
func (w *World) discardStale(k key, s *slot) bool {
	n := &w.nodes[s.to]
	// A crash does not search the queue for the node's timers. They are dropped here, and the incarnation keeps them from
	// firing in the restarted process (TestACrashEndsTimersAndTheirNames).
	live := s.kind == slotTimer && n.status&statusUp != 0 && s.setterIncarnation() == n.incarnation
	deadline := s.deadline()
	if live && k == deadline {
		return false
	}
	i := k.slot()
	s.queueRefs--
	switch {
	case live && (s.queueRefs == 0 || k.time == s.queuedAt()): // the timer was postponed, and relies on this entry
		w.replaceFront(i, deadline)
		s.queueRefs++
		s.storeQueuedAt(deadline.time)
	case s.queueRefs == 0: // the timer will never fire, and this was its last entry
		w.replaceFront(i, noKey)
		w.freeSlot(i)
	default: // something else still refers to the slot
		w.replaceFront(i, noKey)
	}
	if !live && n.spareTimerSlot() == i { // setTimer relies on the queue entry of a spare timer
		n.storeSpareTimerSlot(noSlot)
	}
	return true
}

// replaceFront replaces the earliest entry in the event queue with by. If by is noKey, it only removes the entry. The queue
// is either a tournament tree or a radix heap. The tree has a leaf for each pending event, so it needs the event's index i.
func (w *World) replaceFront(i uint32, by key) {
	if w.pending.queue.radix == nil {
		w.pending.queue.tree.set(i, by)
		return
	}
	w.pending.queue.radix.pop()
	if by != noKey {
		w.pending.queue.radix.push(by)
	}
}

// admitTimer reports whether a timer that expires on a node that is paused, is impaired or has a processor can be
// handled now. If not, it moves the timer to the node's job queue or backlog. A processor's queue takes timers even
// during a pause, but that of a slow node does not.
func (w *World) admitTimer(i uint32, s *slot, n *node) bool {
	jobs := &w.extras[s.to].jobs
	workDone := jobs.readyTimerID == s.causeID // the timer has been through the job queue, and must not queue again
	if n.hasProcessor() && !workDone {
		w.enqueueTimer(i, s)
		return false
	}
	if n.status&statusPaused != 0 && !n.hasProcessor() && workDone {
		w.popKeepingSlot(i)
		w.returnToFront(i, s.to)
		return false
	}
	if n.status&statusPaused != 0 {
		s.kind = slotDeadTimer // the node's backlog now holds a reference to the slot, and queue entries for it are ignored
		w.addToBacklog(i, s.to)
		return false
	}
	if isSlow := jobs.handlerTime > 0; isSlow && !workDone {
		w.enqueueTimer(i, s)
		return false
	}
	return true
}

// fireTimer runs the Timeout handler for the timer in slot i, unless the timer has to wait at its node.
func (w *World) fireTimer(i uint32, s *slot) {
	id := s.to
	n := &w.nodes[id]
	mayHaveToWait := n.status&(statusPaused|statusImpaired|statusProcessor) != 0
	if mayHaveToWait && !w.admitTimer(i, s, n) {
		return
	}
	s.queueRefs-- // for the queue entry that is being executed
	tag := s.value
	timerSetID := s.causeID
	s.kind = slotDeadTimer
	if s.queueRefs == 0 {
		w.popEvent(i)
	} else { // a radix heap has further entries for the slot, and discardStale frees it at the last one
		s.value = nil
		w.popKeepingSlot(i)
	}
	w.totals.handlers++
	w.totals.stats.Timeouts++
	w.totals.lastEventID++
	kindAndNode := uint64(Timeout)<<56 | uint64(uint32(id))
	w.totals.digest.add(uint64(w.now), kindAndNode, timerSetID) // recordDigest, inlined
	if w.hasSubscriber(Timeout) {
		w.notify(Event{Kind: Timeout, Node: id, Link: timerSetID, Value: tag})
	}
	env := w.beginHandler(id)
	n.proc.Timeout(env, tag)
	w.step.runtimeHooks.leaveHandler()
	if w.slowPaths.afterHandler || w.step.crashPlanned {
		w.finishHandler(env)
	}
}
