package declare

import "lightcone/sim"

// Counting says how the measures of a protocol are made of what its processes count. A process counts in plain fields, from
// 0 in each life, and a crash takes them with it. A Tally reads them before they are gone. C is a struct of what is counted;
// if it holds slices, it has a method Clone() C.
type Counting[C any] struct {
	// Add adds to a sum what a process has counted in its life. It leaves processes alone that are none of the protocol's.
	// What is no sum, such as the highest term, it may put together otherwise. With Means it is also called in the midst of a
	// handler, at a note.
	Add func(sum *C, l Life)
	// Measures makes the measures of the counts of a period.
	Measures func(*Period[C]) []Measure
	// Means says that some of them are made by Period.Mean, whose standard error takes counts from in between.
	Means bool
}

// Counter is the Counting of one number that processes of a type count:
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

// Life is a process whose counts are read: in the midst of its life, or at its end.
type Life struct {
	sim.View
	Node    sim.NodeID
	Process sim.Process
	// Found says that the life was under way when the Tally was made, which knows nothing of those before: whatever the
	// process remembers of them counts.
	Found bool
}

// Over reports whether a crash has just ended the life.
func (l Life) Over() bool { return !l.Up(l.Node) }

// Of returns the instance with its Tally and its Measures.
func (c Counting[C]) Of(in Instance) Instance {
	in.Tally = func(v sim.View) Watcher { return c.Tally(v) }
	in.Measures = func(end sim.View) []Measure { return c.Tally(end).Measures(end) }
	return in
}

// Tally is an observer that adds up what the processes of one world count, over all their lives.
type Tally[C any] struct {
	counting Counting[C]
	view     sim.View
	up       []sim.Process // by node; nil while it is down
	found    []bool        // by node: Life.Found; nil: of none
	over     C             // what was counted in the lives that are over
	period   Period[C]     // its beginning
}

// Tally makes a Tally of a world, best before the world begins: of lives that are over by then it knows nothing.
func (c Counting[C]) Tally(v sim.View) *Tally[C] {
	t := &Tally[C]{counting: c, view: v, up: make([]sim.Process, v.Nodes())}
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

// Wants says which events it needs: the beginnings and ends of lives, and notes to know that time passes. Clients make notes
// whenever there is something to count.
func (t *Tally[C]) Wants(k sim.Kind) bool {
	return k == sim.Init || k == sim.Crashed || k == sim.Note && t.counting.Means
}

// Observe takes note of a process that starts, and reads the counts of one that is no more.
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

// read adds what the process on a node has counted.
func (t *Tally[C]) read(sum *C, id sim.NodeID) {
	t.counting.Add(sum, Life{View: t.view, Node: id, Process: t.up[id], Found: t.found != nil && t.found[id]})
}

// Sum returns all that was counted so far.
func (t *Tally[C]) Sum() C {
	sum := t.over
	if c, ok := any(sum).(interface{ Clone() C }); ok {
		sum = c.Clone()
	}
	for id, p := range t.up {
		if p != nil {
			t.read(&sum, sim.NodeID(id))
		}
	}
	return sum
}

// Begin lets the period that is measured begin now.
func (t *Tally[C]) Begin(now sim.View) {
	t.period.From, t.period.Start, t.period.Before = now.Now(), t.Sum(), now.Stats()
	t.period.between = course[C]{from: now.Now()}
}

// Measures makes the measures of the period that ends now.
func (t *Tally[C]) Measures(end sim.View) []Measure {
	p := t.period
	p.View, p.End = end, t.Sum()
	return t.counting.Measures(&p)
}
