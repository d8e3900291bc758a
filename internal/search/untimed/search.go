package untimed

import (
	"math"
	"slices"
)

// search visits the states of one order, in order of cost. The cost is not a part of a state, so each state is visited
// once, at its least cost.
type search struct {
	*table
	Progress
	checker  *checker
	discards *discards // nil if the search keeps all messages
	symmetry *symmetry // nil if it uses none
	maxCost  int

	store   store
	visited hashSet
	trail   trail

	// These describe the expansion in progress.
	parent  address
	price   int      // only the successors that cost exactly this much more than the parent are visited
	steps   []step   // from the parent
	scratch []*state // for the states along those steps
	depth   int      // the number of scratch states in use
	visit   func(*state)

	pause   func() bool // lets the other searches take their turns, and reports whether to go on
	turnEnd int         // the table's work at which to call it
	isOver  bool

	held    uint64 // the coverage properties that have held
	reached Reach
	failure *failure
}

// failure is the end of a run that has failed.
type failure struct {
	parent address
	steps  []step
	what   string
}

// turnWork is the length of a search's turn: a few milliseconds.
const turnWork = 20_000

// maxPrice is the highest cost of one move: a timeout, and a crash inside its handler.
const maxPrice = 2

func newSearch(order Order, c *checker, limits Limits) *search {
	s := &search{table: c.table, checker: c, maxCost: limits.Cost, store: newStore()}
	s.Progress = Progress{Order: order, Completed: -1}
	if s.maxCost == 0 {
		s.maxCost = math.MaxInt
	}
	if order != AnyOrder {
		return s
	}
	// A FIFO link would have to deliver a discarded message before the next one.
	if !s.KeepMessages && !s.FIFO {
		s.discards = &discards{search: s}
	}
	if len(s.Symmetric) > 1 {
		s.symmetry = newSymmetry(c)
	}
	return s
}

func (s *search) size() int64 { return s.store.bytes() + s.visited.bytes() + s.trail.bytes() }

// run searches until it has completed its highest cost or has no state left, or until something fails. It yields after
// each turn.
func (s *search) run(yield func(struct{}) bool) {
	s.pause = func() bool { return yield(struct{}{}) }
	s.turnEnd = s.work + turnWork
	s.trail = newTrail(s.checker.properties, s.Order == AnyOrder)
	for mustRepeat := true; mustRepeat; {
		mustRepeat = s.pass()
	}
}

// pass searches from the start. It returns true if a wrongly discarded message has spoiled the earlier levels.
func (s *search) pass() (mustRepeat bool) {
	s.store = newStore()
	s.visited = hashSet{}
	s.trail.steps = nil
	s.visit = s.add
	s.States = 0

	var starts []address // by cost, of the first state with that cost
	for cost := 0; ; cost++ {
		starts = append(starts, s.store.end())
		s.visitLevel(starts)
		isNew := cost > s.Completed
		for isNew && s.discards != nil && s.goesOn() && !s.discards.confirm() {
			if !s.repair(starts) {
				return s.goesOn()
			}
		}
		if !s.goesOn() {
			return false
		}
		s.Completed = max(s.Completed, cost)
		// Every node can crash in its first Init, which puts that many levels one move away from the start.
		isEmpty := cost >= maxPrice && starts[cost+1-maxPrice] == s.store.end()
		s.Exhausted = isNew && isEmpty && cost >= s.Crashes
		if s.Exhausted || cost == s.maxCost {
			return false
		}
	}
}

// visitLevel visits the states of the next cost. starts has the address of the first state of that and each lower cost.
func (s *search) visitLevel(starts []address) {
	cost := len(starts) - 1
	s.expand(noParent, cost)
	for price := 1; price <= min(maxPrice, cost); price++ {
		if price > 1 && s.Crashes == 0 {
			break
		}
		for at := starts[cost-price]; at < starts[cost-price+1] && s.goesOn(); {
			at = s.expand(at, price)
		}
	}
	s.expandForFree(starts[cost])
}

// expandForFree visits everything that is reachable at no cost from the states stored at or after an address.
func (s *search) expandForFree(at address) {
	for at < s.store.end() && s.goesOn() {
		at = s.expand(at, 0)
	}
}

// repair repeats the moves at which a message was wrongly discarded. It returns false if that adds a state below the last
// cost, since the later levels are then wrong.
func (s *search) repair(starts []address) bool {
	last := len(starts) - 1
	end := s.store.end()
	bounds := append(slices.Clip(starts), end)
	var st state
	for cost := range starts {
		s.expand(noParent, cost)
		for price := range min(maxPrice, cost) + 1 {
			for at := bounds[cost-price]; at < bounds[cost-price+1] && s.goesOn(); {
				_, next := s.store.load(at, &st, s.checker)
				if s.discards.mayHaveErredAfter(&st) {
					s.expand(at, price)
				}
				at = next
			}
		}
		if cost < last && s.store.end() != end {
			return false
		}
	}
	s.expandForFree(end)
	return true
}

// goesOn reports whether the search may continue. It waits for the next turn if this one is over.
func (s *search) goesOn() bool {
	if s.hasEnded() {
		return false
	}
	if s.work >= s.turnEnd {
		s.isOver = !s.pause()
		s.turnEnd = s.work + turnWork
	}
	return !s.isOver
}

func (s *search) hasEnded() bool {
	return s.isOver || s.failure != nil || s.err != nil || s.Stopped != NotStopped
}

// expand visits those successors of a stored state, or of the start, that have the given price. It returns the address of
// the next stored state.
func (s *search) expand(at address, price int) (next address) {
	s.parent = at
	s.price = price
	st := s.push(&state{})
	defer s.pop()
	if at == noParent {
		st.monitor = s.checker.monitors[0]
		for _, n := range s.nodes {
			st.nodes = append(st.nodes, n.unstarted)
		}
		s.settle(st, 0)
		return noParent
	}
	_, next = s.store.load(at, st, s.checker)
	if s.Order == AnyOrder {
		s.moveInAnyOrder(st)
	} else {
		s.moveInRounds(st)
	}
	return next
}

// push returns a copy of a state, which is valid until the matching call of pop.
func (s *search) push(from *state) *state {
	if s.depth == len(s.scratch) {
		s.scratch = append(s.scratch, &state{})
	}
	st := s.scratch[s.depth]
	s.depth++
	st.set(from)
	return st
}

func (s *search) pop() { s.depth-- }

// add stores a successor, unless it has been visited.
func (s *search) add(st *state) {
	if !s.goesOn() { // one state can have millions of successors
		return
	}
	if len(st.net) > MaxInFlight {
		s.Stopped = TooManyInFlight
		return
	}
	if !s.visited.add(s.hash(st)) {
		return
	}
	s.States++
	if len(s.trail.properties) > 0 {
		st.trail = s.trail.extend(st.trail, s.steps)
		if !s.accept(s.trail.check(s.checker, st.trail)) {
			return
		}
	}
	s.store.add(st, s.parent)
}

// accept records the result of checking the properties, and reports whether the run goes on.
func (s *search) accept(result checked) bool {
	if result.fails {
		s.failWith(s.checker.failed)
	}
	if s.Order == AnyOrder && result.held&^s.held != 0 {
		s.held |= result.held
		for i, p := range s.checker.properties {
			if s.held>>i&1 != 0 && !p.Ends {
				s.checker.covered |= 1 << i
			}
		}
	}
	return !result.fails && !result.ends
}

// failWith ends the search at the current steps.
func (s *search) failWith(what string) {
	if s.failure == nil {
		s.failure = &failure{parent: s.parent, steps: slices.Clone(s.steps), what: what}
	}
}

// hash returns the hash that identifies a state.
func (s *search) hash(st *state) uint64 {
	if s.symmetry != nil {
		return s.symmetry.hash(s, st)
	}
	return s.exactHash(st)
}

// exactHash is hash without symmetry. The hashes of the parts are random numbers, so their sum will do.
func (s *search) exactHash(st *state) uint64 {
	sum := st.monitor.hash
	for _, l := range st.nodes {
		sum += l.hash
	}
	for i, m := range st.net {
		sum += s.inPlace(m.hash, st, i)
	}
	if st.included|st.excluded != 0 {
		sum += hash(st.included, st.excluded)
	}
	return mix(sum + uint64(st.spent))
}

// inPlace mixes the position of the i-th message in flight into a hash h, as far as the position matters.
func (s *search) inPlace(h uint64, st *state, i int) uint64 {
	switch {
	case s.Order != AnyOrder:
		return mix(h + uint64(i))
	case s.FIFO:
		first := i
		for first > 0 && sameLink(st.net[first-1], st.net[i]) {
			first--
		}
		return mix(h + uint64(i-first))
	}
	return h
}

func sameLink(a, b *input) bool { return a.node == b.node && a.from == b.from }
