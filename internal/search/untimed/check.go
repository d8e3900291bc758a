package untimed

import (
	"iter"
	"slices"
)

// Check searches the runs of a model until one fails, the search in any order is complete, or a limit is reached. The model
// must be valid, and must have no liveness property. An error wraps ErrAsymmetric or ErrNotRepeatable, or comes from
// sim.New.
func Check(m Model, limits Limits) (*Result, error) {
	t, err := newTable(&m)
	if err != nil {
		return nil, err
	}
	defer t.close()
	c, err := newChecker(t)
	if err != nil {
		return nil, err
	}

	x := &turns{checker: c, limits: limits}
	defer x.close()
	x.add(AnyOrder)
	if !m.OnlyAnyOrder {
		x.add(Rounds)
	}
	if !m.OnlyAnyOrder && !m.FIFO { // a quorum would lose messages beyond the budget
		x.add(Quorums)
	}
	failed := x.run()
	first := x.all[0].search
	if failed == nil && first.Stopped == NotStopped && len(t.blindSpots) == 0 {
		t.checkDeterminism()
	}
	if t.err != nil {
		return nil, t.err
	}

	r := &Result{Bytes: x.maxBytes, BlindSpots: t.blindSpots, Held: first.held, Undecided: c.undecided, Reached: first.reached}
	r.Work = t.work
	r.ChangesValues = t.changesValues
	r.SendsToSelf = t.sendsToSelf
	r.Ticks = t.longestTicks(max(first.Completed, 1))
	r.Opaque = t.opaque
	r.SamplesTimers = t.samplesTimers
	for _, s := range x.all {
		r.Orders = append(r.Orders, s.Progress)
	}
	if failed != nil {
		r.FoundIn = failed.Order
		r.Failed = failed.failure.what
		r.Counterexample = failed.counterexample()
	}
	return r, nil
}

// turns divides the work among the searches.
type turns struct {
	checker  *checker
	limits   Limits
	all      []*turn // AnyOrder first
	running  []*turn
	maxBytes int64
}

type turn struct {
	*search
	resume func() (struct{}, bool)
	stop   func()
	spent  int // work, divided by the search's share
}

// share returns how much of the work an order gets. The two with the greater share have found most of the published bugs.
func share(o Order) int {
	if o == AnyOrder || o == Rounds {
		return 2
	}
	return 1
}

func (x *turns) add(o Order) {
	s := &turn{search: newSearch(o, x.checker, x.limits)}
	s.resume, s.stop = iter.Pull(s.run)
	x.all = append(x.all, s)
	x.running = append(x.running, s)
}

func (x *turns) close() {
	for _, s := range x.all {
		s.stop()
	}
}

// needsIdleRounds reports whether a search in IdleRounds has yet to start, and would differ from the one in Rounds.
func (x *turns) needsIdleRounds() bool {
	t := x.checker.table
	hasStarted := x.all[len(x.all)-1].Order == IdleRounds
	return t.hasHeartbeat && !hasStarted && !t.OnlyAnyOrder && !t.PayEveryTimeout
}

// run returns the search that has found a failure, or nil.
func (x *turns) run() *search {
	t := x.checker.table
	for len(x.running) > 0 && t.err == nil {
		if x.needsIdleRounds() {
			x.add(IdleRounds)
		}
		next := x.running[0]
		for _, s := range x.running {
			if s.spent < next.spent {
				next = s
			}
		}
		before := t.work
		_, hasPaused := next.resume()
		next.spent += (t.work - before) / share(next.Order)
		x.maxBytes = max(x.maxBytes, x.bytes())

		switch {
		case next.failure != nil:
			return next.search
		case hasPaused:
			x.enforceLimits()
		case next.Order == AnyOrder && next.Stopped == NotStopped: // it has covered the other orders
			return nil
		default:
			x.retire(next)
		}
	}
	return nil
}

func (x *turns) bytes() int64 {
	sum := x.checker.table.bytes + x.checker.bytes()
	for _, s := range x.running {
		sum += s.size()
	}
	return sum
}

func (x *turns) enforceLimits() {
	states := 0
	for _, s := range x.all {
		states += s.States
	}
	switch l := x.limits; {
	case l.States > 0 && states >= l.States:
		x.stopAll(OutOfStates)
	case l.More != nil && !l.More(states, x.all[0].Completed):
		x.stopAll(OutOfTime)
	case l.Work > 0 && x.checker.table.work >= l.Work:
		x.stopAll(OutOfWork)
	case l.Memory > 0 && x.bytes() > l.Memory:
		// The others may still find a bug with the memory that the largest search gives up.
		largest := x.running[0]
		for _, s := range x.running {
			if s.size() > largest.size() {
				largest = s
			}
		}
		largest.Stopped = OutOfMemory
		x.retire(largest)
	}
}

func (x *turns) stopAll(why Stop) {
	for _, s := range x.running {
		s.Stopped = why
	}
	x.running = nil
}

// retire ends a search, and frees its memory.
func (x *turns) retire(s *turn) {
	x.running = slices.DeleteFunc(x.running, func(other *turn) bool { return other == s })
	s.store = newStore()
	s.visited = hashSet{}
	s.trail.steps = nil
}
