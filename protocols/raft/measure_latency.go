package raft

import (
	"slices"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// commitWatch measures the time from the proposal of a command until its leader commits it. A command whose leader
// crashes or is replaced first has no such time.
type commitWatch struct {
	leaders []proposals // by node
	commits measure.Intervals
	latest  Term     // the highest term that has had a leader
	from    sim.Time // the end of the warm-up
}

// proposals holds the commands that one leader has yet to commit.
type proposals struct {
	term    Term
	last    Index      // the latest entry that the watch has seen
	pending []proposed // oldest first
}

type proposed struct {
	index Index
	at    sim.Time
}

// Wants selects no events, since the watch looks at steps.
func (w *commitWatch) Wants(sim.Kind) bool { return false }

// Observe does nothing.
func (w *commitWatch) Observe(*sim.Event) {}

// Stepped runs after each step of the simulation. If the step ran on a leader, it starts timing the commands that the
// leader has just appended, and records the latency of those that it has just committed.
func (w *commitWatch) Stepped(v sim.View) {
	id := v.Touched() // the node on which the step ran
	p := w.leaderOn(v, id)
	if p == nil {
		return
	}
	w.latest = max(w.latest, p.term)
	l := &w.leaders[id]
	if l.term != p.term { // newly elected: the entries so far are not its proposals
		*l = proposals{term: p.term, last: p.log.last()}
	}
	l.addNew(&p.log, v.Now())
	w.recordCommits(l, p.commit, v.Now())
}

// addNew adds the commands that the leader has appended to its log since the last call, as proposed at now.
func (l *proposals) addNew(log *log, now sim.Time) {
	for index := max(l.last+1, log.first()); index <= log.last(); index++ {
		if _, ok := log.at(index).Data.(kv.Command); ok {
			l.pending = append(l.pending, proposed{index, now})
		}
	}
	l.last = log.last()
}

// recordCommits records the latency of a leader's pending commands up to its commit index, and removes them from l.
func (w *commitWatch) recordCommits(l *proposals, commit Index, now sim.Time) {
	done := 0
	for ; done < len(l.pending) && l.pending[done].index <= commit; done++ {
		// A command that was proposed during the warm-up is not measured.
		if at := l.pending[done].at; at >= w.from {
			committedAt := now
			w.commits = append(w.commits, measure.Between(at, committedAt, now))
		}
	}
	if done == len(l.pending) {
		l.pending = l.pending[:0] // reuses the memory
	} else {
		l.pending = l.pending[done:]
	}
}

// leaderOn returns the server on a node if it is a leader, and otherwise nil.
func (w *commitWatch) leaderOn(v sim.View, id sim.NodeID) *Process {
	if id == sim.Nobody || int(id) >= len(w.leaders) {
		return nil
	}
	if p, ok := v.Process(id).(*Process); ok && p.Leader() {
		return p
	}
	return nil
}

// Begin ends the warm-up.
func (w *commitWatch) Begin(now sim.View) {
	w.from = now.Now()
	w.commits = nil
}

// Measures returns the mean commit latency. A busy leader always has commands in flight, so a pending command counts as
// stuck only if it has waited more than twice as long as the slowest commit. Its wait so far then enters the mean as a
// lower bound.
func (w *commitWatch) Measures(end sim.View) []declare.Measure {
	overdue := 2 * w.commits.Longest().Duration
	var stuck measure.Intervals
	for id, l := range w.leaders {
		if w.leaderOn(end, sim.NodeID(id)) == nil || l.term < w.latest {
			continue // crashed or replaced, so its commands have no latency
		}
		for _, command := range l.pending {
			if wait := measure.Between(command.at, sim.Never, end.Now()); wait.Length() > overdue { // Never: still open
				stuck = append(stuck, wait)
			}
		}
	}
	all := append(slices.Clip(w.commits), stuck.After(w.from)...)
	m := declare.MeanDuration("commit latency", "ms", all, measure.Span{From: w.from, To: end.Now()}).As(measure.KindLatency)
	m.N = max(m.N, 1) // like the other means (see declare.Period.Mean), one without observations has N = 1, not 0
	return []declare.Measure{m}
}
