package untimed

import "slices"

// discards removes the messages that can no longer matter, such as the votes of an election that is over. They would
// otherwise tell apart states that have the same future.
//
// It guesses that a message which is inert now stays inert. Before a cost counts as complete, confirm gives each discarded
// message to every state that its receiver went on to reach. Where the guess was wrong, the entry is marked wakesLater,
// and the search repeats the moves that discarded the message.
//
// If no guess is wrong, nothing was hidden. Take the first step of a run at which a discarded message would have had an
// effect. The search has made all earlier steps, so confirm has tried the message in that state of its receiver.
type discards struct {
	search  *search
	todo    []*local // the states with suspects that have not been passed on along all edges
	round   int      // the number of calls of confirm
	isWrong bool     // the last one has found a wrong guess
}

// links is a local's place in the graph of the changes that the search has made to its node.
type links struct {
	edges        []edge
	predecessors []*local
	suspects     []*input // the messages that were discarded here or earlier, and are inert here; see isSuspect
	isQueued     bool     // in discards.todo
	erredIn      int      // the last round that found a wrong guess here, or one move later
}

type edge struct {
	to     *local
	passed int // how many suspects have been tried there
}

func linksOf(l *local) *links {
	if l.links == nil {
		l.links = &links{}
	}
	return l.links
}

// apply removes the messages that seem not to matter from a state.
func (d *discards) apply(st *state) {
	kept := st.net[:0]
	for _, m := range st.net {
		if !has(st.disturbed, m.node) || !d.discard(st.nodes[m.node], m) {
			kept = append(kept, m)
		}
	}
	st.net = kept
}

// discard reports whether a message is to be discarded when its receiver is in the state l, and records that.
func (d *discards) discard(l *local, m *input) bool {
	if !l.isUp() {
		return false
	}
	s := d.search
	e := s.entry(l, m)
	if !e.isInert() || e.has(wakesLater) || s.err != nil {
		return false
	}
	if e.has(wasDiscarded) {
		return true
	}
	d.suspect(l, m, wasDiscarded)
	// With symmetry, the state also stands for its images.
	for g := 1; g < len(l.images); g++ {
		d.suspect(l.images[g], m.images[g], 0)
	}
	return true
}

// suspect records that a discarded message could have arrived in the state l, where it is inert.
func (d *discards) suspect(l *local, m *input, flags entryFlags) {
	s := d.search
	if !s.lookup(l, m).has(isSuspect) {
		linksOf(l).suspects = append(linksOf(l).suspects, m)
		s.bytes += 12
		d.queue(l)
	}
	l.mark(m, isSuspect|flags)
}

// connect records a change of a node.
func (d *discards) connect(from *local, o *outcome) {
	d.addEdge(from, o.to)
	for g := 1; g < len(o.images); g++ {
		d.addEdge(from.images[g], o.images[g].to)
	}
}

func (d *discards) addEdge(from, to *local) {
	if from == to || slices.ContainsFunc(linksOf(from).edges, func(e edge) bool { return e.to == to }) {
		return
	}
	from.links.edges = append(from.links.edges, edge{to: to})
	linksOf(to).predecessors = append(linksOf(to).predecessors, from)
	d.search.bytes += 80
	d.queue(from)
}

func (d *discards) queue(l *local) {
	if !l.links.isQueued {
		l.links.isQueued = true
		d.todo = append(d.todo, l)
	}
}

// confirm reports whether every message that was discarded so far stays inert. Its result is void if the search has ended.
func (d *discards) confirm() bool {
	d.round++
	d.isWrong = false
	for len(d.todo) > 0 && d.search.goesOn() {
		l := d.todo[0]
		d.todo = d.todo[1:]
		l.links.isQueued = false
		for i := range l.links.edges {
			e := &l.links.edges[i]
			for ; e.passed < len(l.links.suspects); e.passed++ {
				d.pass(l, e.to, l.links.suspects[e.passed])
			}
		}
	}
	return !d.isWrong
}

// pass tries a suspect of the state from in one of its successors.
func (d *discards) pass(from, to *local, m *input) {
	s := d.search
	s.work++
	if s.lookup(from, m).has(wakesLater) {
		return
	}
	if e := s.entry(to, m); e.isInert() && !e.has(wakesLater) {
		d.suspect(to, m, 0)
	} else {
		d.wake(from, m)
	}
}

// wake records that a suspect matters in some state after l.
func (d *discards) wake(l *local, m *input) {
	i, ok := l.find(m)
	if !ok {
		return
	}
	e := l.entries[i]
	if !e.has(isSuspect) || e.has(wakesLater) {
		return
	}
	l.mark(m, wakesLater)
	if e.has(wasDiscarded) {
		d.isWrong = true
		l.links.erredIn = d.round
		d.blamePredecessors(l)
	}
	for _, before := range l.links.predecessors {
		d.wake(before, m)
	}
}

// blamePredecessors marks the states from which one move leads to l. A move includes the node's messages to itself.
func (d *discards) blamePredecessors(l *local) {
	for _, before := range l.links.predecessors {
		isNew := before.links.erredIn != d.round
		before.links.erredIn = d.round
		if isNew && len(before.own) > 0 {
			d.blamePredecessors(before)
		}
	}
}

// mayHaveErredAfter reports whether a move from a state may have discarded a message that confirm has just found to matter.
func (d *discards) mayHaveErredAfter(st *state) bool {
	return slices.ContainsFunc(st.nodes, func(l *local) bool { return l.links != nil && l.links.erredIn == d.round })
}
