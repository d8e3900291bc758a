package trace

import (
	"slices"

	"lightcone/sim"
)

// Order is the happened-before relation on the events of a trace (Lamport, CACM 1978). It is the smallest transitive
// relation in which an event precedes the later events on its lane, and a send precedes the deliveries of its message.
//
// Events are identified by their index in Trace.Events. Events without a lane, such as lost copies and partitions, are
// unordered. Events that the trace omits create no order, so at level Faults messages order nothing.
type Order struct {
	trace   *Trace
	nodes   int
	lane    [][]int32 // each node's events
	index   []int32   // each event's index on its lane, or -1
	sent    []int32   // for each Deliver, its Send; otherwise -1
	handler []int32   // for each event, the handler that it is an effect of, or -1

	// With up to eagerLanes lanes, vector clocks are precomputed, with one row for each delivery from another lane.
	// With more lanes, they are computed on demand.
	row  []int32 // each event's current row, or -1 before its lane has one
	rows []int32 // one row per vector clock, with the number of known events on each lane
}

const eagerLanes = 64

// NewOrder returns the happened-before order of a trace. The trace must not change while the order is in use.
func NewOrder(t *Trace) *Order {
	o := newLazyOrder(t)
	if o.nodes <= eagerLanes {
		o.computeRows()
	}
	return o
}

// newLazyOrder is like NewOrder, but precomputes no vector clocks. It suits a drawing, which needs at most one.
func newLazyOrder(t *Trace) *Order {
	o := &Order{
		trace: t,
		nodes: t.Header.Nodes,
		lane:  make([][]int32, t.Header.Nodes),
		index: make([]int32, len(t.Events)),
		sent:  make([]int32, len(t.Events)),
	}
	for i := range t.Events {
		e := &t.Events[i]
		o.index[i], o.sent[i] = -1, -1
		if e.Node != sim.Nobody {
			o.index[i] = int32(len(o.lane[e.Node]))
			o.lane[e.Node] = append(o.lane[e.Node], int32(i))
		}
		if e.Kind == sim.Deliver {
			o.sent[i] = int32(t.Cause(i))
		}
	}
	o.findHandlers()
	return o
}

func (o *Order) computeRows() {
	o.row = make([]int32, len(o.trace.Events))
	last := make([]int32, o.nodes)
	for lane := range last {
		last[lane] = -1
	}
	for i := range o.trace.Events {
		o.row[i] = -1
		lane := o.trace.Events[i].Node
		if lane == sim.Nobody {
			continue
		}
		if s := o.sent[i]; s >= 0 && o.trace.Events[s].Node != lane {
			last[lane] = o.join(last[lane], int(s))
		}
		o.row[i] = last[lane]
	}
}

// join appends a row that merges row r with the vector clock of event s.
func (o *Order) join(r int32, s int) int32 {
	at := len(o.rows)
	o.rows = slices.Grow(o.rows, o.nodes)[:at+o.nodes]
	row := o.rows[at:]
	clear(row)
	for _, r := range [2]int32{r, o.row[s]} {
		if r >= 0 {
			for lane, n := range o.rows[int(r)*o.nodes : (int(r)+1)*o.nodes] {
				row[lane] = max(row[lane], n)
			}
		}
	}
	lane := o.trace.Events[s].Node
	row[lane] = max(row[lane], o.index[s]+1)
	return int32(at / o.nodes)
}

// Lane returns the events on a node's lane, in order. The caller must not modify the slice.
func (o *Order) Lane(id sim.NodeID) []int32 { return o.lane[id] }

// Index returns an event's index on its lane, or -1 if the event has no lane.
func (o *Order) Index(i int) int { return int(o.index[i]) }

// Sent returns the Send of Deliver event i. It returns -1 if the Send is not in the trace or i is not a Deliver.
func (o *Order) Sent(i int) int { return int(o.sent[i]) }

// known returns the number of events on a lane that are in the causal past of event i, including i.
func (o *Order) known(i int, lane sim.NodeID) int32 {
	if o.trace.Events[i].Node == lane {
		return o.index[i] + 1
	}
	if r := o.row[i]; r >= 0 {
		return o.rows[int(r)*o.nodes+int(lane)]
	}
	return 0
}

// HappenedBefore reports whether event a could have caused event b. No event happened before itself.
func (o *Order) HappenedBefore(a, b int) bool {
	if a >= b || o.index[a] < 0 || o.index[b] < 0 {
		return false
	}
	lane := o.trace.Events[a].Node
	if o.row != nil {
		return o.known(b, lane) > o.index[a]
	}
	return o.searchPast(b, a)[lane] > o.index[a]
}

// Concurrent reports whether a and b are distinct events on lanes and neither happened before the other.
func (o *Order) Concurrent(a, b int) bool {
	return a != b && o.index[a] >= 0 && o.index[b] >= 0 && !o.HappenedBefore(a, b) && !o.HappenedBefore(b, a)
}

// Past returns the vector clock of event i: for each lane, the number of its events that are in the causal past of i,
// including i. For an event without a lane, all entries are 0.
func (o *Order) Past(i int) []int32 {
	if o.index[i] < 0 {
		return make([]int32, o.nodes)
	}
	if o.row == nil {
		return o.searchPast(i, -1)
	}
	past := make([]int32, o.nodes)
	for lane := range past {
		past[lane] = o.known(i, sim.NodeID(lane))
	}
	return past
}

// searchPast computes the past of event i by following messages backward, visiting each event once. It may stop early
// once it finds the event goal.
func (o *Order) searchPast(i, goal int) []int32 {
	past := make([]int32, o.nodes)
	work := []int32{int32(i)}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		lane := o.trace.Events[at].Node
		from := past[lane]
		if o.index[at] < from {
			continue
		}
		past[lane] = o.index[at] + 1
		if goal >= 0 && o.trace.Events[goal].Node == lane && past[lane] > o.index[goal] {
			return past
		}
		for _, e := range o.lane[lane][from:past[lane]] {
			if o.sent[e] >= 0 {
				work = append(work, o.sent[e])
			}
		}
	}
	return past
}

// Future returns the causal future of event i, including i. For each lane, it gives the index of the first event in
// that future, or the lane's length if there is none. The future of an event without a lane is empty.
func (o *Order) Future(i int) []int32 {
	first := make([]int32, o.nodes)
	for lane := range first {
		first[lane] = int32(len(o.lane[lane]))
	}
	at := o.index[i]
	if at < 0 {
		return first
	}
	from := o.trace.Events[i].Node
	first[from] = at
	if o.row != nil {
		for lane := range first {
			if sim.NodeID(lane) != from {
				first[lane] = int32(o.firstKnowing(sim.NodeID(lane), from, at))
			}
		}
		return first
	}
	o.sweepFuture(i, first)
	return first
}

// firstKnowing returns the index of the first event on the given lane whose past includes another event, identified by
// its lane (from) and its index there (at).
func (o *Order) firstKnowing(lane, from sim.NodeID, at int32) int {
	n, _ := slices.BinarySearchFunc(o.lane[lane], at, func(e, at int32) int {
		if o.known(int(e), from) > at {
			return 1
		}
		return -1
	})
	return n
}

// sweepFuture scans the events after i in order. A delivery is in the future of i if its send is.
func (o *Order) sweepFuture(i int, first []int32) {
	for e := i + 1; e < len(o.sent); e++ {
		s := o.sent[e]
		if s < 0 {
			continue
		}
		from, to := o.trace.Events[s].Node, o.trace.Events[e].Node
		if o.index[s] >= first[from] {
			first[to] = min(first[to], o.index[e])
		}
	}
}
