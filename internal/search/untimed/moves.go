package untimed

import (
	"slices"

	"lightcone/sim"
)

// move is an input that a node is about to get.
type move struct {
	input   *input
	paid    int     // the cost since the parent state, with this move but without a crash
	counter counter // the budget that the move uses
	place   int     // the index of the message to remove from the network, or stays
	isFree  bool    // it is a timeout that costs nothing
}

// stays is the place of a move that removes no message.
const stays = -1

// plain returns a move that uses no budget and removes no message.
func plain(in *input, paid int) move {
	return move{input: in, paid: paid, counter: noCounter, place: stays}
}

// step is a move that has been made.
type step struct {
	input       *input
	outcome     *outcome // nil if the input was inert or lost
	isLost      bool
	isDuplicate bool // the message stays in flight
	overtakes   bool // see Move.Overtakes
}

// maxFreeTimeouts limits the free timeouts between two moves that have a price. A node that counts heartbeats would
// otherwise have infinitely many states of one cost.
const maxFreeTimeouts = 16

// maxSteps limits the steps between two stored states.
const maxSteps = 256

// moveInAnyOrder makes every move from a stored state. A loss needs no move, because a message need never be delivered.
func (s *search) moveInAnyOrder(st *state) {
	if s.Ties && st.isAtStartup() {
		s.moveAtStartup(st)
		return
	}
	for i, m := range st.net {
		isBehind := i > 0 && (st.net[i-1] == m || s.FIFO && sameLink(st.net[i-1], m))
		if isBehind {
			continue
		}
		if st.nodes[m.node].isUp() {
			s.deliver(st, i)
		} else if s.FIFO {
			s.lose(st, i, 0, noCounter)
		}
		if s.FIFO && st.spent.get(lossCounter) < s.Losses {
			s.lose(st, i, 1, lossCounter)
		}
	}
	for _, l := range st.nodes {
		if !l.isUp() {
			s.give(st, plain(s.nodes[l.node].start, 0))
			continue
		}
		if len(l.own) > 0 { // only with ties
			s.give(st, plain(l.own[0], 0))
		}
		if len(l.flight) > 0 {
			s.give(st, plain(s.nodes[l.node].complete, 0))
		}
		s.fireTimers(st, l)
		s.crash(st, l, 0)
	}
}

// deliver delivers the i-th message in flight, and also a duplicate of it.
func (s *search) deliver(st *state, i int) {
	m := st.net[i]
	s.give(st, move{input: m, counter: noCounter, place: i})
	if st.spent.get(duplicateCounter) < s.Duplicates {
		s.give(st, move{input: m, paid: 1, counter: duplicateCounter, place: stays})
	}
}

// lose removes the i-th message in flight.
func (s *search) lose(from *state, i, paid int, c counter) {
	if paid != s.price {
		return
	}
	st := s.begin(from, move{input: from.net[i], paid: paid, counter: c, place: i}, step{input: from.net[i], isLost: true})
	s.settle(st, paid)
	s.end()
}

func (s *search) fireTimers(st *state, l *local) {
	hasFree := !s.PayEveryTimeout && (s.Order == AnyOrder || s.Order == IdleRounds)
	mayBeFree := hasFree && st.isQuiet() && st.freeTimeouts < maxFreeTimeouts
	for _, timer := range l.timers {
		if slices.Contains(l.later.timers, timer) {
			continue
		}
		mv := plain(timer, 1)
		if c := timer.counter; c != noCounter {
			if st.spent.get(c) == s.Timers[s.timerKinds[c-firstTimerCounter]] {
				continue
			}
			mv.paid = 0
			mv.counter = c
		} else if s.price == 0 && mayBeFree && s.entry(l, timer).has(keepsState) {
			mv.paid = 0
			mv.isFree = true
		}
		s.give(st, mv)
	}
}

// crash crashes a node between two handlers.
func (s *search) crash(st *state, l *local, paid int) {
	if paid < s.price && s.mayCrash(st) && slices.Contains(s.Frail, l.node) {
		s.give(st, plain(s.nodes[l.node].crash, paid))
	}
}

func (s *search) mayCrash(st *state) bool { return st.spent.get(crashCounter) < s.Crashes }

// entry looks up a pair in the table.
func (s *search) entry(l *local, in *input) entry {
	e := s.lookup(l, in)
	if s.symmetry != nil && !e.has(isSymmetric) {
		s.symmetry.compareOutcomes(l, in)
	}
	return e
}

// give makes a move, with each of its outcomes. Only a crash can add to its cost.
func (s *search) give(from *state, mv move) {
	if mv.paid > s.price || mv.paid < s.price && !s.mayCrash(from) || s.hasEnded() {
		return
	}
	in := mv.input
	e := s.entry(from.nodes[in.node], in)
	if s.err != nil {
		return
	}
	isDuplicate := mv.counter == duplicateCounter
	if e.isInert() && mv.place != stays && mv.paid == s.price {
		s.settle(s.begin(from, mv, step{input: in}), mv.paid)
		s.end()
	}
	for _, o := range s.outcomesOf(e) {
		paid := mv.paid
		if o.crashes() {
			// The other orders skip this outcome, which differs from a crash after the handler only for a property.
			if !s.mayCrash(from) || o.isComplete && s.Order != AnyOrder {
				continue
			}
			paid++
		}
		if paid > s.price || paid < s.price && o.to != nil && !s.canCostMore(from, o.to) {
			continue
		}
		st := s.begin(from, mv, step{input: in, outcome: o, isDuplicate: isDuplicate})
		if s.apply(st, o) && !s.isLikeLoss(from, st, o) {
			s.settle(st, paid)
		}
		s.end()
	}
}

// isLikeLoss reports whether a delivery has changed nothing, and all replies to it are discarded. That is common for a
// request from an old term. The state before the delivery allows every run that the state after it does.
func (s *search) isLikeLoss(before, after *state, o *outcome) bool {
	if s.discards == nil || len(s.steps) > 1 || o.to != before.nodes[o.to.node] || after.monitor != before.monitor {
		return false
	}
	return !slices.ContainsFunc(o.sends, func(m *input) bool { return !s.discards.discard(after.nodes[m.node], m) })
}

// canCostMore reports whether another handler must run before the next stored state, if a node changes to l.
func (s *search) canCostMore(from *state, l *local) bool {
	return s.parent == noParent || s.urgent(l) != nil
}

// begin returns the state after a move has used its message and its budget. The caller must call end.
func (s *search) begin(from *state, mv move, what step) *state {
	st := s.push(from)
	what.overtakes = len(from.nodes[mv.input.node].own) > 0 && mv.input.do.CanOvertake()
	s.steps = append(s.steps, what)
	s.Steps++
	s.work++
	if mv.place != stays {
		st.net = slices.Delete(st.net, mv.place, mv.place+1)
	}
	if mv.counter != noCounter {
		st.spent.add(mv.counter)
	}
	if mv.isFree {
		st.freeTimeouts++
	} else if mv.paid > 0 {
		st.freeTimeouts = 0
	}
	return st
}

func (s *search) end() {
	s.steps = s.steps[:len(s.steps)-1]
	s.pop()
}

// apply changes a state by an outcome, checks the properties, and reports whether the run goes on.
func (s *search) apply(st *state, o *outcome) bool {
	if o.to == nil {
		s.failWith(HandlerFailed)
		return false
	}
	node := o.to.node
	before := st.nodes[node]
	if s.Order == AnyOrder && !o.wasReached {
		s.reach(before, o)
	}
	st.nodes[node] = o.to
	st.disturbed |= 1 << node
	if o.crashes() {
		st.spent.add(crashCounter)
	}
	for _, m := range o.sends {
		s.send(st, m)
	}
	isVisible := o.changed || o.to != before && !s.onlyVersions || len(o.notes) > 0
	return !isVisible || s.accept(s.check(st, o))
}

// reach records an outcome that the search takes for the first time.
func (s *search) reach(before *local, o *outcome) {
	o.wasReached = true
	s.reached.add(o)
	if s.discards != nil {
		s.discards.connect(before, o)
	}
}

// check checks the properties after an outcome, and advances their memory.
func (s *search) check(st *state, o *outcome) checked {
	key := s.checker.key(st.monitor, st.nodes, o)
	if s.symmetry != nil {
		key = mix(key) // a result from another order has not been compared with its images
	}
	result, ok := s.checker.results.get(key)
	if !ok {
		result = s.checker.check(st.monitor, st.nodes, o)
		if result.fails {
			return result
		}
		if s.symmetry != nil {
			s.symmetry.compareChecks(st, o, &result)
		}
		s.checker.results.put(key, result)
	}
	st.monitor = s.checker.monitors[result.monitor]
	return result
}

// send adds a message to those in flight. Equal networks must have equal lists: a queue for the rounds, one queue after
// the other for FIFO links, and otherwise a sorted list.
func (s *search) send(st *state, m *input) {
	st.disturbed |= 1 << m.node
	st.net = append(st.net, m)
	if s.Order != AnyOrder {
		return
	}
	for i := len(st.net) - 1; i > 0 && s.precedes(m, st.net[i-1]); i-- {
		st.net[i] = st.net[i-1]
		st.net[i-1] = m
	}
}

func (s *search) precedes(a, b *input) bool {
	if s.FIFO {
		return a.node < b.node || a.node == b.node && a.from < b.from
	}
	return a.id < b.id
}

// urgent returns the input that a node must get before anything else happens, or nil.
func (s *search) urgent(l *local) *input {
	switch {
	case len(l.own) > 0 && !s.Ties:
		return l.own[0]
	case s.Order == AnyOrder:
		return nil
	case !l.isUp():
		return s.nodes[l.node].start
	case len(l.flight) > 0:
		return s.nodes[l.node].complete
	}
	return nil
}

// settle makes the moves that must follow at once, and visits the states after them. The states in between are not stored.
func (s *search) settle(st *state, paid int) {
	if s.parent == noParent {
		if i := slices.IndexFunc(st.nodes, func(l *local) bool { return l.incarnation < 0 }); i >= 0 {
			s.give(st, plain(s.nodes[i].start, paid))
			return
		}
	}
	for _, l := range st.nodes {
		if in := s.urgent(l); in != nil {
			s.giveUrgent(st, l, in, paid)
			return
		}
	}
	if paid != s.price || s.err != nil {
		return
	}
	if s.discards != nil {
		s.discards.apply(st)
	}
	if s.Order != AnyOrder {
		s.visitInRounds(st)
		return
	}
	s.visit(st)
}

func (s *search) giveUrgent(st *state, l *local, in *input, paid int) {
	if len(s.steps) >= maxSteps+len(st.nodes) {
		s.noteBlindSpot("%s sends itself more than %d messages in a row, and such runs were cut off", s.processName(l.node), maxSteps)
		return
	}
	s.give(st, plain(in, paid))
	// A crash before a handler that only sends is a crash right after it, with the messages lost.
	isCovered := in.do == Own && !s.FIFO && s.entry(l, in).has(onlySends)
	if l.isUp() && !isCovered {
		s.crash(st, l, paid)
	}
}

func has(set uint64, id sim.NodeID) bool { return set>>id&1 != 0 }
