package check

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Machine is a sequential specification of an object. S is its state, a value that Step must not modify in place. I is
// the input of an operation and O is its output.
type Machine[S, I, O any] struct {
	// Init returns the initial state.
	Init func() S
	// Step applies an operation and reports whether out is a valid output in this state. out is nil if the output is
	// unknown, and then any output is valid.
	Step func(state S, in I, out *O) (next S, ok bool)
	// Equal reports whether two states are the same.
	Equal func(a, b S) bool
	// Hash must return the same value for equal states. It is optional, but without it the search slows down as states
	// accumulate.
	Hash func(state S) uint64
	// Same reports whether two operations behave the same in every state. It must be transitive. It is optional, and
	// speeds up histories with many unknown outcomes.
	Same func(a, b I) bool
	// Reads reports whether an operation never changes the state. It is optional, and speeds up histories with many
	// reads.
	Reads func(in I) bool
	// Commute declares that state-changing operations produce the same state in any order.
	Commute bool
}

// Call is an operation on an object, with its outcome and its true times.
type Call[I, O any] struct {
	Client  int
	In      I
	Out     O // valid if Outcome is OK
	Outcome Outcome
	Invoke  sim.Time
	Return  sim.Time // sim.Never if Unknown
}

// LinearizableTo checks whether the calls on one object are linearizable with respect to m, within a step budget.
// Failed calls are ignored. Calls with an unknown outcome may have taken effect at any time after their invocation, or
// never. Calls whose intervals touch are concurrent, even for the same client.
//
// The report of a violation has no Witness. Its Detail names the call that ends the shortest prefix that is not
// linearizable.
func LinearizableTo[S, I, O any](m Machine[S, I, O], calls []Call[I, O], o Options) Report {
	r := Report{Name: "linearizable"}
	if i := slices.IndexFunc(calls, func(c Call[I, O]) bool { return c.Outcome == OK && c.Return < c.Invoke }); i >= 0 {
		r.Detail = fmt.Sprintf("invalid history: call %d returned at %v and was invoked at %v, want a return no earlier than the invocation", i, calls[i].Return, calls[i].Invoke)
		return r
	}
	kept := slices.DeleteFunc(slices.Clone(calls), func(c Call[I, O]) bool { return c.Outcome == Failed })
	f, steps := searchMachine(m, kept, sim.Never, o.budget())
	r.Steps = steps
	switch f {
	case found:
		r.Verdict, r.Detail = Holds, fmt.Sprintf("%s %s a linearization", prose.Count(len(calls), "call"), verb(len(calls), "has", "have"))
	case outOfBudget:
		r.Detail = fmt.Sprintf("undecided within %d steps", o.budget())
	case exhausted:
		r.Verdict = Violated
		last := shortestMachine(m, kept, o.budget())
		r.Detail = fmt.Sprintf("%s %+v at %v..%v cannot have returned %+v after the preceding operations", clientName(last.Client), last.In, last.Invoke, last.Return, last.Out)
	}
	return r
}

// shortestMachine returns the call whose response first makes the history non-linearizable.
func shortestMachine[S, I, O any](m Machine[S, I, O], calls []Call[I, O], budget int64) Call[I, O] {
	ends := slices.DeleteFunc(slices.Clone(calls), func(c Call[I, O]) bool { return c.Outcome == Unknown })
	slices.SortStableFunc(ends, func(a, b Call[I, O]) int { return compareTime(a.Return, b.Return) })
	lo, hi := 0, len(ends)-1
	for lo < hi {
		mid := (lo + hi) / 2
		if f, _ := searchMachine(m, calls, ends[mid].Return, budget); f == exhausted {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return ends[lo]
}

// searchMachine looks for a linearization of the history up to time until. Calls still in flight at that time have
// unknown outcomes.
func searchMachine[S, I, O any](m Machine[S, I, O], calls []Call[I, O], until sim.Time, budget int64) (finding, int64) {
	sp := &machineSpace[S, I, O]{m: m, byHash: map[uint64][]int32{}}
	var items []item
	for i := range calls {
		c := &calls[i]
		if c.Invoke > until {
			continue
		}
		it := item{call: c.Invoke, ret: c.Return, op: int32(len(items)), twin: noOp, wants: noOp}
		if c.Outcome == Unknown || c.Return > until {
			it.open, it.ret = true, sim.Never
			it.twin = sp.twin(c)
		}
		it.pure = !it.open && m.Reads != nil && m.Reads(c.In)
		items = append(items, it)
		sp.calls, sp.open = append(sp.calls, c), append(sp.open, it.open)
	}
	s := newSearch(sp, items, sp.number(m.Init()), budget)
	s.commute = m.Commute
	return s.run(), s.steps
}

// machineSpace adapts a Machine to the linearizability search by assigning a number to each distinct state.
type machineSpace[S, I, O any] struct {
	m      Machine[S, I, O]
	calls  []*Call[I, O]
	open   []bool
	states []S
	byHash map[uint64][]int32
	kinds  []int32 // the last unknown-outcome call in each class of equivalent calls
}

// twin returns the latest call before c that is equivalent to c and has an unknown outcome, or noOp if there is none.
func (sp *machineSpace[S, I, O]) twin(c *Call[I, O]) int32 {
	if sp.m.Same == nil {
		return noOp
	}
	for k, last := range sp.kinds {
		if sp.m.Same(sp.calls[last].In, c.In) {
			if sp.calls[last].Invoke > c.Invoke {
				return noOp
			}
			sp.kinds[k] = int32(len(sp.calls))
			return last
		}
	}
	sp.kinds = append(sp.kinds, int32(len(sp.calls)))
	return noOp
}

func (sp *machineSpace[S, I, O]) number(state S) int32 {
	h := uint64(0)
	if sp.m.Hash != nil {
		h = sp.m.Hash(state)
	}
	for _, n := range sp.byHash[h] {
		if sp.m.Equal(sp.states[n], state) {
			return n
		}
	}
	n := int32(len(sp.states))
	sp.states = append(sp.states, state)
	sp.byHash[h] = append(sp.byHash[h], n)
	return n
}

func (sp *machineSpace[S, I, O]) step(state, op int32) (int32, bool) {
	c := sp.calls[op]
	out := &c.Out
	if sp.open[op] {
		out = nil
	}
	next, ok := sp.m.Step(sp.states[state], c.In, out)
	if !ok {
		return state, false
	}
	return sp.number(next), true
}

func (sp *machineSpace[S, I, O]) once(int32) bool { return false }
func (sp *machineSpace[S, I, O]) trap(int32) bool { return false }
