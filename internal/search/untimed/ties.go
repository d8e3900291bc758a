package untimed

import (
	"slices"
	"sort"
)

// A node's message to itself takes no time, but it still queues behind the events that are due at the same instant. With
// Model.Ties, any event may be one of those, unless the node has caused it in that instant.

// deferred is what a node has caused since it last had no message to itself. These events take time, so they cannot happen
// until the node has handled all such messages.
type deferred struct {
	sends  []*input // by receiver, then oldest first
	timers []*input

	atStartup bool // the instant is the first of the run
}

func (d deferred) hash() (h uint64) {
	if d.atStartup {
		h = 1
	}
	for _, m := range d.sends {
		h = hash(h, m.hash)
	}
	for _, timer := range d.timers {
		h += mix(timer.hash)
	}
	return h
}

func (s *state) isAtStartup() bool {
	return slices.ContainsFunc(s.nodes, func(l *local) bool { return l.later.atStartup })
}

// moveAtStartup makes the moves of a run's first instant, in which no message from another node can be due.
func (s *search) moveAtStartup(st *state) {
	for _, l := range st.nodes {
		if !l.isUp() {
			s.give(st, plain(s.nodes[l.node].start, 0))
			continue
		}
		if len(l.own) > 0 {
			s.give(st, plain(l.own[0], 0))
			s.fireTimers(st, l)
		}
		s.crash(st, l, 0)
	}
}

// deferSends holds back the messages of an outcome if it leaves the node with a message to itself. Otherwise it releases all
// that was deferred.
func (t *table) deferSends(next *local, o *outcome) {
	if !t.Ties {
		return
	}
	sends := slices.Concat(next.later.sends, o.sends)
	if len(next.own) == 0 {
		next.later = deferred{}
		o.sends = sends
		return
	}
	sort.SliceStable(sends, func(i, j int) bool { return sends[i].node < sends[j].node })
	next.later.sends = sends
	o.sends = nil
}

// dueTimers returns the links of the timers that may be due in the state l, which must be that of the node's process. A link
// changes when its timer is reset.
func (t *table) dueTimers(l *local) (links []uint64) {
	if !t.Ties || !l.isUp() {
		return nil
	}
	pending := t.nodes[l.node].solo.Timers()
	for i, timer := range t.timersOf(l.node) {
		if !slices.Contains(l.later.timers, timer) {
			links = append(links, pending[i].Link)
		}
	}
	return links
}

// deferredTimers returns the timers that cannot be due after a handler, given those that could be before it.
func (t *table) deferredTimers(next *local, due []uint64) (timers []*input) {
	if !t.Ties {
		return nil
	}
	for i, p := range t.nodes[next.node].solo.Timers() {
		takesTime := p.Due > 0 // the clock of a sim.Solo stays at 0
		if takesTime && !slices.Contains(due, p.Link) {
			timers = append(timers, next.timers[i])
		}
	}
	return timers
}
