package txn

import (
	"container/heap"
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
)

// topological keeps the states of a [search] in topological order while edges are added, which proves that the graph
// has no cycle of the search's shape. It uses the algorithm of Marchetti-Spaccamela, Nanni and Rohnert, "Maintaining a
// Topological Order under Edge Insertions", 1996. Removing an edge leaves the order valid.
type topological struct {
	search
	states   []int32 // in order
	position []int32 // of each state in states
	visit    int32   // marks the states that the latest call of reach visited
	reached  []int32
	work     *int64 // the steps that are left
}

// newTopological sorts the states, or returns nil if there is a cycle. It keeps the nodes of each component together,
// and otherwise follows the times in the history, which are the best guess at the order of commits.
func newTopological(s search, component []int32, work *int64) *topological {
	n := 2 * len(s.graph.out)
	s.visitedBy, s.parent = make([]int32, n), make([]arrival, n)
	o := &topological{search: s, states: make([]int32, 0, n), position: make([]int32, n), work: work}
	eachSuccessor := func(state int32, visit func(int32)) {
		for i := range s.graph.out[state/2] {
			if to := o.successor(state, &s.graph.out[state/2][i]); to != none {
				visit(to)
			}
		}
	}
	waiting := make([]int32, n)
	var ready stateQueue
	enqueue := func(state int32) { heap.Push(&ready, queued{component[state/2], state, o.guess(state)}) }
	for state := range int32(n) {
		eachSuccessor(state, func(to int32) { waiting[to]++ })
	}
	for state := range int32(n) {
		if waiting[state] == 0 && (state&1 == 0 || s.shape == nonadjacent) {
			enqueue(state)
		}
	}
	for len(ready) > 0 {
		state := heap.Pop(&ready).(queued).state
		o.position[state], o.states = int32(len(o.states)), append(o.states, state)
		eachSuccessor(state, func(to int32) {
			if waiting[to]--; waiting[to] == 0 {
				enqueue(to)
			}
		})
	}
	if slices.Max(waiting) > 0 {
		return nil
	}
	return o
}

// successor is like follow, except that odd states exist only for G-nonadjacent. They stand for commits, and even states
// for snapshots. No order can rule out exactly the G-single cycles, so the order for that shape rules out only G1c.
func (o *topological) successor(state int32, e *edge) int32 {
	if state&1 == 1 && o.shape != nonadjacent || e.kind == rw && o.shape == singleRW {
		return none
	}
	return o.follow(state, e)
}

// guess returns the time at which a state probably occurred.
func (o *topological) guess(state int32) sim.Time {
	if int(state/2) >= len(o.txns) {
		return -sim.Never
	}
	switch t := &o.txns[state/2]; {
	case t.Outcome != check.OK, o.shape == nonadjacent && state&1 == 0:
		return t.Invoke
	case o.shape == nonadjacent:
		return t.end()
	default:
		return t.Invoke + (t.end()-t.Invoke)/2
	}
}

// span returns the state that a step leads to, and the last position that it leads from. It reports whether the step
// goes against the order.
func (o *topological) span(s *step) (to, last int32, backward bool) {
	if to = o.successor(2*s.from, &s.edge); to == none {
		return none, none, false
	}
	last = o.position[2*s.from]
	if o.successor(2*s.from+1, &s.edge) != none {
		last = max(last, o.position[2*s.from+1])
	}
	return to, last, o.position[to] < last
}

// admit makes room for a step that is about to be added, and calls moved for each node that it moves. If the step would
// close a forbidden cycle, admit returns the cycle instead.
func (o *topological) admit(s step, moved func(node int32)) []step {
	if o.shape == singleRW {
		if cycle := o.reach(s, o.follow(2*s.from, &s.edge), o.atMostOneRW); cycle != nil {
			return cycle
		}
	}
	to, last, backward := o.span(&s)
	if !backward {
		return nil
	}
	cycle := o.reach(s, to, func(state int32, e *edge) int32 {
		if next := o.successor(state, e); next != none && o.position[next] <= last {
			return next
		}
		return none
	})
	if cycle != nil {
		return cycle
	}
	// The states that were reached move behind the step's source, and keep their order.
	slices.SortFunc(o.reached, func(a, b int32) int { return int(o.position[a] - o.position[b]) })
	first := o.position[to]
	window := o.states[first : last+1]
	kept := slices.DeleteFunc(window, func(state int32) bool { return o.visitedBy[state] == o.visit })
	copy(window[len(kept):], o.reached)
	for i, state := range window {
		o.position[state] = first + int32(i)
	}
	*o.work -= int64(len(window))
	for _, state := range o.reached {
		moved(state / 2)
	}
	return nil
}

// atMostOneRW is like follow, except that a path stays in odd states after its first read-write edge.
func (o *topological) atMostOneRW(state int32, e *edge) int32 {
	if to := o.follow(state, e); to != none {
		return to | state&1
	}
	return none
}

// reach searches breadth first from start, where the step s leads, and returns the cycle that s closes, or nil.
func (o *topological) reach(s step, start int32, follow func(int32, *edge) int32) []step {
	o.visit++
	o.visitedBy[start], o.reached = o.visit, append(o.reached[:0], start)
	for i := 0; i < len(o.reached); i++ {
		state := o.reached[i]
		if state/2 == s.from && (o.shape == singleRW || o.follow(state, &s.edge) != none) {
			return o.simple(append(o.trace(start, state), s))
		}
		edges := o.graph.out[state/2]
		*o.work -= int64(1 + len(edges))
		for j := range edges {
			if to := follow(state, &edges[j]); to != none && o.visitedBy[to] != o.visit {
				o.visitedBy[to], o.parent[to] = o.visit, arrival{state, int32(j)}
				o.reached = append(o.reached, to)
			}
		}
	}
	return nil
}

type queued struct {
	component, state int32
	time             sim.Time
}

// stateQueue is a heap of the states whose predecessors are all sorted.
type stateQueue []queued

func (q stateQueue) Len() int      { return len(q) }
func (q stateQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *stateQueue) Push(x any)   { *q = append(*q, x.(queued)) }

func (q stateQueue) Less(i, j int) bool {
	a, b := q[i], q[j]
	if a.component != b.component {
		return a.component < b.component
	}
	return a.time < b.time || a.time == b.time && a.state < b.state
}

func (q *stateQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
