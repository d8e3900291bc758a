package sim

import (
	"cmp"
	"fmt"
	"slices"
)

// Steering executes a world's events in an order that the caller chooses, as package explore does. A steered world must
// have no Config.Faults, no Config.Processor, no active Condition, and a Limits.Pending of at most 65,536. If it is run or
// stepped later, its overdue events happen first, at the current time. That is not allowed after OrderSends.
type Steering struct{ w *World }

// Steer returns a [Steering] for the world.
func (w *World) Steer() Steering { return Steering{w} }

// OrderSends makes a message wait for its sender's disk while an earlier one on its link does, as [Config.FIFO] would. The
// order of arrivals is left to the caller. Call it before the nodes start.
func (s Steering) OrderSends() {
	s.w.net.fifo = newLinkOrder(&Config{Nodes: s.w.cfg.Nodes, FIFO: true})
	s.w.net.fifo.isSteered = true
}

// behindItsLink is the barrier, in a steered world, of a message that waits only for an earlier one on its link. Writes take
// no fixed time there, so the time of the earlier message would not tell which write it waits for.
const behindItsLink = Never - 1

// Pending is an event that has not happened yet. Link and Copy identify it.
type Pending struct {
	Kind  Kind   // Deliver, Timeout or Durable
	Copy  uint8  // Deliver: 0 for the message itself, 1, 2, ... for its duplicates
	Node  NodeID // where it happens
	From  NodeID // Deliver: the sender; otherwise Node
	Link  uint64 // its Send, TimerSet or Persist record
	Due   Time   // when it would happen without steering
	Value any    // the message, or the tag of the timer
}

// Pending returns the messages in flight, the timers and the writes in flight, in the order in which they were
// scheduled.
func (s Steering) Pending() []Pending {
	list := make([]Pending, 0, len(s.w.pending.slots))
	for k := range s.w.queued {
		if p, ok := s.w.pendingAt(k); ok {
			list = append(list, p)
		}
	}
	slices.SortStableFunc(list, func(a, b Pending) int { return cmp.Or(cmp.Compare(a.Link, b.Link), cmp.Compare(a.Copy, b.Copy)) })
	return list
}

// Advance moves true time forward to t without executing any event.
func (s Steering) Advance(t Time) { s.w.now = max(s.w.now, t) }

// Looks returns the number of calls to View.Now so far. If the count increases during a step, that step may depend on
// true time.
func (s Steering) Looks() int { return s.w.checks.timeReads }

// Dictate makes a node's next handler take the given random choices. Its later handlers need a call of their own.
func (s Steering) Dictate(id NodeID, c Choices) { s.w.nodes[id].rand = c.stream() }

// Interrupt is like [CrashDuring], but also applies to the Init of a node that is down.
func (s Steering) Interrupt(id NodeID, effects int) {
	s.w.nodes[id].status |= statusCrashPlanned
	s.w.extrasOf(id).plannedCrash = CrashDuring{Node: id, After: effects}
}

// Take executes a pending event now, and returns the run's error if the run fails. A node's writes must be taken in
// order, and messages that waited for a write are sent when it is taken. Set arrived for a message that already arrived
// while its receiver was paused; cuts do not block such a message.
func (s Steering) Take(link uint64, copy uint8, arrived bool) error {
	w := s.w
	for k := range w.queued {
		if p, ok := w.pendingAt(k); ok && p.Link == link && p.Copy == copy {
			return w.betweenEvents(p.Node, func() { w.steerTo(k.slot(), p, arrived) })
		}
	}
	return fmt.Errorf("sim: Take: record %d has no pending event", link)
}

// Drop makes the network lose a message in flight now, with the cause [Edited].
func (s Steering) Drop(link uint64, copy uint8) error {
	w := s.w
	for k := range w.queued {
		if p, ok := w.pendingAt(k); ok && p.Kind == Deliver && p.Link == link && p.Copy == copy {
			return w.betweenEvents(p.Node, func() { w.dropArriving(k.slot(), Edited) })
		}
	}
	return fmt.Errorf("sim: Drop: record %d has no message in flight", link)
}

// steerTo executes the pending event p, which is in slot i, out of turn. arrived is set for a message that has already
// reached its paused receiver, so that a partition cannot drop it. After a write, steerTo also sends the messages that
// waited for that write, up to the node's next write.
func (w *World) steerTo(i uint32, p Pending, arrived bool) {
	if p.Kind == Deliver {
		path := viaNetwork
		if arrived {
			path = viaBacklog
		}
		w.deliver(i, &w.pending.slots[i], path)
		return
	}
	w.execute(i, &w.pending.slots[i])
	if p.Kind != Durable || w.status.ended {
		return
	}
	for _, k := range w.diskQueue(p.Node) {
		if w.pending.slots[k.slot()].kind == slotWriteDone {
			return
		}
		w.sendAfterWrite(k.slot())
		w.finishLazyPop() // as the event loop does between two events
	}
}

// queued yields the queue entries of all pending events. Only a tournament tree yields them in slot order, and can execute
// them out of turn, which is why Steering limits the number of pending events.
func (w *World) queued(yield func(key) bool) {
	w.finishLazyPop()
	if w.pending.queue.radix != nil {
		w.pending.queue.radix.all(yield)
		return
	}
	for _, k := range w.pending.queue.tree.leaves() {
		if k != noKey && !yield(k) {
			return
		}
	}
}

// pendingAt describes the event that the queue entry k refers to. It returns false if the event is obsolete or is not a
// delivery, timer or write.
func (w *World) pendingAt(k key) (Pending, bool) {
	s := &w.pending.slots[k.slot()]
	switch s.kind {
	case slotMessage, slotWords:
		return Pending{Kind: Deliver, Copy: s.copy, Node: s.to, From: s.from, Link: s.causeID, Due: Time(k.time), Value: s.message()}, true
	case slotTimer:
		timer := Pending{Kind: Timeout, Node: s.to, From: s.to, Link: s.causeID, Due: Time(s.deadline().time), Value: s.value}
		return timer, w.isAlive(s.to, s.setterIncarnation()) // obsolete if the node has crashed since
	case slotWriteDone: // obsolete if a crash has settled the write
		if wr := w.extras[s.to].store.findInFlight(s.writeNumber()); wr != nil {
			return Pending{Kind: Durable, Node: s.to, From: s.to, Link: wr.persistID, Due: Time(k.time)}, true
		}
	}
	return Pending{}, false
}

// isAlive reports whether a node is up and has not restarted since it had the given incarnation.
func (w *World) isAlive(id NodeID, incarnation uint32) bool {
	return w.nodes[id].status&statusUp != 0 && w.nodes[id].incarnation == incarnation
}

// diskQueue returns the queue entries of a node's writes in flight and of the messages that wait for them, in issue
// order, except for those that advanceFollowers moves. It skips the entries that a crash has made obsolete.
func (w *World) diskQueue(id NodeID) (keys []key) {
	for k := range w.queued {
		switch s := &w.pending.slots[k.slot()]; s.kind {
		case slotWriteDone:
			if _, ok := w.pendingAt(k); ok && s.to == id {
				keys = append(keys, k)
			}
		case slotUnsent, slotUnsentWords:
			if s.from == id && w.isAlive(id, s.senderIncarnation()) {
				keys = append(keys, k)
			}
		}
	}
	// Ranks count up as events are scheduled.
	slices.SortStableFunc(keys, func(a, b key) int { return cmp.Compare(a.rank, b.rank) })
	if w.net.fifo != nil {
		w.advanceFollowers(keys)
	}
	return keys
}

// advanceFollowers moves each message that waits only for its predecessor on a FIFO link ahead of the writes that the
// predecessor does not wait for. Otherwise the message would wait for those too, which would hide a missing Env.Barrier.
func (w *World) advanceFollowers(queue []key) {
	for i, k := range queue {
		if !w.isFollower(k, queue[:i]) {
			continue
		}
		to := w.pending.slots[k.slot()].to
		place := i
		for j, earlier := range slices.Backward(queue[:i]) {
			s := &w.pending.slots[earlier.slot()]
			if s.kind == slotWriteDone {
				place = j
			} else if s.to == to {
				break
			}
		}
		copy(queue[place+1:], queue[place:i])
		queue[place] = k
	}
}

// isFollower reports whether the entry k of a disk queue is a message that waits only for its predecessor on a FIFO link.
// ahead has the entries before k.
func (w *World) isFollower(k key, ahead []key) bool {
	isWrite := func(k key) bool { return w.pending.slots[k.slot()].kind == slotWriteDone }
	if w.net.fifo.isSteered || isWrite(k) {
		return Time(k.time) == behindItsLink
	}
	// Without OrderSends, a follower is due with its predecessor. Any other message is due no sooner than all earlier writes.
	return slices.ContainsFunc(ahead, func(earlier key) bool { return isWrite(earlier) && earlier.time > k.time })
}

// Unsent returns the messages on a link that wait for their sender's disk, oldest first. Steering.Pending lacks them.
func (r rehearsal) Unsent(from, to NodeID) (messages []Message) {
	for _, k := range r.w.diskQueue(from) {
		if s := &r.w.pending.slots[k.slot()]; s.kind != slotWriteDone && s.to == to {
			messages = append(messages, s.message())
		}
	}
	return messages
}
