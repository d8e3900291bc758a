package check

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// item is an operation as the linearizability search sees it. The search "takes" an item when it appends it to the
// linearization.
type item struct {
	call, ret sim.Time // ret is sim.Never if the operation need not have taken effect
	op        int32    // the operation's number, for space.step
	open      bool     // it has no response, so it may or may not have taken effect
	pure      bool     // it never changes the state, so it is taken as soon as it is legal
	blind     bool     // it is always legal and its effect is never observed, so it can go just before any overwrite
	covers    bool     // its resulting state does not depend on the previous state
	twin      int32    // if open: an earlier item with the same effect, to be linearized first; or noOp
	wants     int32    // the only state in which it is legal; noOp if there are several
	waits     bool     // the state that it wants cannot recur; set by newSearch
}

// space is the state machine that a search explores. States are numbered, and equal states have equal numbers.
type space interface {
	// step applies an operation to a state.
	step(state, op int32) (next int32, ok bool)
	// once reports whether the state can never recur after it is left.
	once(state int32) bool
	// trap reports whether the state is a dead end: no state that any operation requires is reachable from it.
	trap(state int32) bool
}

// finding is the outcome of a search.
type finding uint8

const (
	exhausted   finding = iota // there is no linearization
	found                      // a linearization exists
	outOfBudget                // the search did not finish
)

// search looks for a linearization depth first. It takes (linearizes) an operation only when a response forces it
// (just-in-time linearization, Lowe 2017, section 4), and memoizes positions as in Lowe's version of the Wing & Gong
// search. A position is an event in the history, a state, and the set of pending operations, which are invoked but not
// taken. It also prunes as follows:
//
//   - a read-only (pure) operation is taken as soon as it is legal;
//   - a state that cannot recur is not left until all operations that need it are taken;
//   - a write that is never observed (blind) is taken without branching, just before a write that overwrites it;
//   - an operation with no response (open) is taken only if it makes the next operation legal or changes its effect;
//   - if two positions differ only in the open operations taken, only the one that took fewer is searched.
type search struct {
	space  space
	items  []item
	events []event
	budget int64
	steps  int64

	commute bool // updates commute, so an unanswered one is linearized only just before a read

	at    int   // the next event
	state int32 // the state after the taken items
	taken []bool
	next  []int32 // two circular lists of pending items, required and optional, in invocation order
	prev  []int32
	owes  int32   // the state before the last unanswered item, if the next item must depend on that item; otherwise noOp
	total int32   // number of untaken items that wait for a state
	left  []int32 // number of untaken items that wait for each state; may be shorter than the number of states
	log   []int32 // undo log: i if item i was taken, ^i if it was invoked
	stack []choice
	seen  map[string]int32 // visited positions, each with an index into opens
	opens [][]uint64       // for each visited position, bit sets of the unanswered items that were linearized
	bit   []int32          // each unanswered item's bit in set
	words int
	set   []uint64 // bit set of the unanswered items linearized so far
	key   []byte
}

// event is an invocation or a response.
type event struct {
	time     sim.Time
	item     int32
	response bool
}

// choice is a backtracking point, at which the search must pick a pending operation to linearize next.
type choice struct {
	at    int
	state int32
	log   int
	needs int32 // the item whose response forces the choice
	owes  int32
	last  int32 // the item tried last, or a list head; noOp at first
}

func newSearch(sp space, items []item, start int32, budget int64) *search {
	n := len(items)
	s := &search{space: sp, items: items, budget: budget, state: start, taken: make([]bool, n),
		next: make([]int32, n+2), prev: make([]int32, n+2), owes: noOp, seen: map[string]int32{}, bit: make([]int32, n)}
	for _, anchor := range [...]int32{s.closed(), s.open()} {
		s.next[anchor], s.prev[anchor] = anchor, anchor
	}
	s.events = make([]event, 0, 2*n)
	open := int32(0)
	for i := range items {
		s.events = append(s.events, event{items[i].call, int32(i), false})
		if items[i].open {
			s.bit[i] = open
			open++
		} else {
			s.events = append(s.events, event{items[i].ret, int32(i), true})
		}
		if w := items[i].wants; w != noOp && !items[i].open && sp.once(w) {
			items[i].waits = true
			for int(w) >= len(s.left) {
				s.left = append(s.left, 0)
			}
			s.left[w]++
			s.total++
		}
	}
	s.words = (int(open) + 63) / 64
	s.set = make([]uint64, s.words)
	slices.SortStableFunc(s.events, func(a, b event) int {
		return cmp.Or(compareTime(a.time, b.time), compareBool(a.response, b.response))
	})
	return s
}

// closed returns the head of the circular list of items that must be linearized. The method open returns the head of the
// list of optional items.
func (s *search) closed() int32 { return int32(len(s.items)) }
func (s *search) open() int32   { return int32(len(s.items)) + 1 }

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// run runs the search.
func (s *search) run() finding {
	for s.forward() {
		if s.alone() || !s.known() {
			s.stack = append(s.stack, choice{s.at, s.state, len(s.log), s.events[s.at].item, s.owes, noOp})
		}
		for !s.choose() {
			if s.steps > s.budget {
				return outOfBudget
			}
			if len(s.stack) == 0 {
				return exhausted
			}
		}
	}
	return found
}

// order returns the operations linearized so far, in order. After a successful search, this is a full linearization.
func (s *search) order() []int32 {
	var order []int32
	for _, l := range s.log {
		if l >= 0 {
			order = append(order, l)
		}
	}
	return order
}

// forward advances to the next response of an operation that is not yet linearized, and reports whether there is one.
func (s *search) forward() bool {
	for ; s.at < len(s.events); s.at++ {
		switch e := &s.events[s.at]; {
		case !e.response:
			s.invoke(e.item)
		case !s.taken[e.item]:
			return true
		}
	}
	return false
}

// invoke adds operation i to the pending list, and linearizes it at once if it is read-only and legal in the current
// state.
func (s *search) invoke(i int32) {
	n := s.closed()
	if s.items[i].open {
		n = s.open()
	}
	s.next[i], s.prev[i] = n, s.prev[n]
	s.next[s.prev[n]] = i
	s.prev[n] = i
	s.log = append(s.log, ^i)
	s.tryPure(i)
}

// tryPure linearizes operation i if it is read-only and legal in the current state, and reports whether it did.
func (s *search) tryPure(i int32) bool {
	it := &s.items[i]
	if !it.pure || it.wants != noOp && it.wants != s.state {
		return false
	}
	s.steps++
	_, ok := s.space.step(s.state, it.op)
	if ok {
		s.take(i)
	}
	return ok
}

// take marks operation i as linearized and removes it from the pending list.
func (s *search) take(i int32) {
	s.taken[i] = true
	s.next[s.prev[i]], s.prev[s.next[i]] = s.next[i], s.prev[i]
	s.log = append(s.log, i)
	it := &s.items[i]
	if it.open {
		s.set[s.bit[i]/64] ^= 1 << (s.bit[i] % 64)
	} else if it.waits {
		s.left[it.wants]--
		s.total--
	}
}

// undo rolls the log back to length to.
func (s *search) undo(to int) {
	for len(s.log) > to {
		l := s.log[len(s.log)-1]
		s.log = s.log[:len(s.log)-1]
		i := max(l, ^l)
		if l < 0 {
			s.next[s.prev[i]], s.prev[s.next[i]] = s.next[i], s.prev[i]
			continue
		}
		s.taken[i] = false
		s.next[s.prev[i]], s.prev[s.next[i]] = i, i
		it := &s.items[i]
		if it.open {
			s.set[s.bit[i]/64] ^= 1 << (s.bit[i] % 64)
		} else if it.waits {
			s.left[it.wants]++
			s.total++
		}
	}
}

// strands reports whether moving to state next would make it impossible to reach a state that another item needs.
func (s *search) strands(it *item, next int32) bool {
	if next == s.state {
		return false
	}
	own := int32(0)
	if it.waits {
		own = 1
	}
	if s.total > own && s.space.trap(next) {
		return true
	}
	if int(s.state) >= len(s.left) {
		return false
	}
	if it.wants != s.state {
		own = 0
	}
	return s.left[s.state] > own
}

// choose linearizes the next untried operation at the most recent backtracking point. If none is left, it pops that
// point and returns false.
func (s *search) choose() bool {
	if len(s.stack) == 0 || s.steps > s.budget {
		return false
	}
	c := &s.stack[len(s.stack)-1]
	s.undo(c.log)
	s.at, s.state, s.owes = c.at, c.state, c.owes
	if c.last == noOp {
		c.last = s.closed()
		if s.attempt(c.needs) {
			return true
		}
	}
	for {
		c.last = s.next[c.last]
		switch i := c.last; {
		case i == s.closed():
			c.last = s.open()
		case i == s.open():
			s.stack = s.stack[:len(s.stack)-1]
			return false
		case i != c.needs && !s.items[i].pure && s.attempt(i):
			return true
		}
	}
}

// attempt linearizes operation i if it is legal and does not make unreachable a state that another operation needs.
func (s *search) attempt(i int32) bool {
	it := &s.items[i]
	if it.open && it.twin != noOp && !s.taken[it.twin] || it.wants != noOp && it.wants != s.state {
		return false
	}
	s.steps++
	next, ok := s.space.step(s.state, it.op)
	if !ok || s.strands(it, next) || it.open && next == s.state || s.vain(it, next) {
		return false
	}
	before := s.state
	if it.covers {
		s.hide(i)
	}
	s.take(i)
	s.state, s.owes = next, noOp
	if pure := s.takePure(); it.open && !pure {
		s.owes = before
	}
	return true
}

// vain reports whether the unanswered operation that was just linearized is redundant: the next operation, it, would
// reach the state next without it.
func (s *search) vain(it *item, next int32) bool {
	if s.owes == noOp {
		return false
	}
	if s.commute && !it.open && !it.pure {
		return true
	}
	without, ok := s.space.step(s.owes, it.op)
	return ok && without == next
}

// takePure linearizes every pending read-only operation that is legal in the current state, and reports whether there
// were any.
func (s *search) takePure() bool {
	some := false
	for p := s.next[s.closed()]; p != s.closed(); {
		after := s.next[p]
		some = s.tryPure(p) || some
		p = after
	}
	return some
}

// hide linearizes every pending write whose effect is never observed, except the given one.
func (s *search) hide(but int32) {
	for p := s.next[s.closed()]; p != s.closed(); {
		after := s.next[p]
		if s.items[p].blind && p != but {
			s.take(p)
		}
		p = after
	}
}
