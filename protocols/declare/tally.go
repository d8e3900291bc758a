package declare

import "lightcone/sim"

// Counting defines how a protocol's metrics are computed from the counters of its processes. A process keeps counters
// in plain fields, which start at 0 in each incarnation. A Tally reads them when the process crashes, so they are not
// lost. C is a struct of counters. If it contains slices, it must have a method Clone() C.
type Counting[C any] struct {
	// Add adds the counters of one incarnation to sum. It must ignore processes that do not belong to the protocol. It
	// may combine values in other ways, for example by keeping the highest term. If Means is set, Add is also called in
	// the middle of a handler, when a note is recorded.
	Add func(sum *C, l Life)
	// Measures computes the metrics from the counts of a period.
	Measures func(*Period[C]) []Measure
	// Means must be set if any metric uses Period.Mean, whose standard error needs intermediate counts.
	Means bool
}

// Counter returns a Counting for a single counter kept by processes of type P:
//
//	declare.Counter("pings", "messages", func(p *Process) int { return p.Asked })
func Counter[P sim.Process](name, unit string, of func(P) int) Counting[int] {
	return Counting[int]{
		Add: func(sum *int, l Life) {
			if p, ok := l.Process.(P); ok {
				*sum += of(p)
			}
		},
		Measures: func(p *Period[int]) []Measure { return []Measure{p.Count(name, unit, func(n *int) int { return *n })} },
	}
}

// Life is one incarnation of a process, passed to Counting.Add while it is running or just after it crashed.
type Life struct {
	sim.View
	Node    sim.NodeID
	Process sim.Process
	// Found indicates that the incarnation was already running when the Tally was created. The Tally knows nothing
	// about earlier incarnations, so whatever the process remembers of them should be counted.
	Found bool
}

// Over reports whether the incarnation has just crashed.
func (l Life) Over() bool { return !l.Up(l.Node) }

// Of returns the instance with its Tally and Measures fields set.
func (c Counting[C]) Of(in Instance) Instance {
	in.Tally = func(v sim.View) Watcher { return c.Tally(v) }
	in.Measures = func(end sim.View) []Measure { return c.Tally(end).Measures(end) }
	return in
}

// Tally is an observer that sums the counters of one world's processes across restarts.
type Tally[C any] struct {
	counting Counting[C]
	view     sim.View
	up       []sim.Process // by node; nil while the node is down
	found    []bool        // Life.Found by node; nil means false for all
	over     C             // counts of the incarnations that have crashed
	period   Period[C]     // only the fields that describe the start of the period are set
	hasClone bool          // C is a cloner; asking for every sum would allocate
}

type cloner[C any] interface{ Clone() C }

// Tally creates a Tally for a world. Call it before the world starts if possible, since it misses incarnations that
// have already crashed.
func (c Counting[C]) Tally(v sim.View) *Tally[C] {
	t := &Tally[C]{counting: c, view: v, up: make([]sim.Process, v.Nodes())}
	_, t.hasClone = any(t.over).(cloner[C])
	if v.Records() == 0 {
		return t
	}
	t.period.Partial = v.Stats().Crashes > 0
	t.found = make([]bool, v.Nodes())
	for id := range t.up {
		t.up[id], t.found[id] = v.Process(sim.NodeID(id)), true
	}
	return t
}

// Wants selects node starts and crashes and, if Means is set, notes. Notes trigger the snapshots of the counts: clients
// record a note whenever there is something to count.
func (t *Tally[C]) Wants(k sim.Kind) bool {
	return k == sim.Init || k == sim.Crashed || k == sim.Note && t.counting.Means
}

// Observe registers a process when it starts and reads its counters when it crashes.
func (t *Tally[C]) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.Init:
		t.up[e.Node] = t.view.Process(e.Node)
		if t.found != nil {
			t.found[e.Node] = false
		}
	case sim.Crashed:
		t.read(&t.over, e.Node)
		t.up[e.Node] = nil
	case sim.Note:
		if t.period.between.due(e.Time) {
			t.period.between.take(e.Time, t.Sum())
		}
	}
}

// read adds the counters of the process on node id to sum.
func (t *Tally[C]) read(sum *C, id sim.NodeID) {
	t.counting.Add(sum, Life{View: t.view, Node: id, Process: t.up[id], Found: t.found != nil && t.found[id]})
}

// Sum returns the total counts so far.
func (t *Tally[C]) Sum() C {
	sum := t.over
	if t.hasClone {
		sum = any(sum).(cloner[C]).Clone()
	}
	for id, p := range t.up {
		if p != nil {
			t.read(&sum, sim.NodeID(id))
		}
	}
	return sum
}

// Begin starts the measured period.
func (t *Tally[C]) Begin(now sim.View) {
	t.period.From, t.period.Start, t.period.Before = now.Now(), t.Sum(), now.Stats()
	t.period.between = timeline[C]{from: now.Now()}
}

// Measures computes the metrics for the period that ends now.
func (t *Tally[C]) Measures(end sim.View) []Measure {
	p := t.period
	p.View, p.End = end, t.Sum()
	return t.counting.Measures(&p)
}
