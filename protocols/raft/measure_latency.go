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
	leaders     []proposals // by node
	latencies   measure.Intervals
	highestTerm Term     // the highest term that has had a leader
	warmUpEnd   sim.Time // the end of the warm-up
}

// proposals holds the commands that one leader has yet to commit.
type proposals struct {
	term     Term
	lastSeen Index      // the latest entry that the watch has seen
	pending  []proposed // oldest first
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
	w.highestTerm = max(w.highestTerm, p.term)
	leader := &w.leaders[id]
	if leader.term != p.term { // newly elected: the entries so far are not its proposals
		*leader = proposals{term: p.term, lastSeen: p.log.last()}
	}
	leader.addNew(&p.log, v.Now())
	w.recordCommits(leader, p.commit, v.Now())
}

// addNew adds the commands that the leader has appended to its log since the last call, as proposed at now.
func (leader *proposals) addNew(log *log, now sim.Time) {
	for index := max(leader.lastSeen+1, log.first()); index <= log.last(); index++ {
		if _, ok := log.at(index).Data.(kv.Command); ok {
			leader.pending = append(leader.pending, proposed{index, now})
		}
	}
	leader.lastSeen = log.last()
}

// recordCommits records the latency of a leader's pending commands up to its commit index, and stops tracking them.
func (w *commitWatch) recordCommits(leader *proposals, commit Index, now sim.Time) {
	done := 0
	for ; done < len(leader.pending) && leader.pending[done].index <= commit; done++ {
		// A command that was proposed during the warm-up is not measured.
		if at := leader.pending[done].at; at >= w.warmUpEnd {
			committedAt := now
			w.latencies = append(w.latencies, measure.Between(at, committedAt, now))
		}
	}
	if done == len(leader.pending) {
		leader.pending = leader.pending[:0] // reuses the memory
	} else {
		leader.pending = leader.pending[done:]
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
	w.warmUpEnd = now.Now()
	w.latencies = nil
}

// Measures returns the mean commit latency. A busy leader always has commands in flight, so a pending command counts as
// stuck only if it has waited more than twice as long as the slowest commit. Its wait so far then enters the mean as a
// lower bound.
func (w *commitWatch) Measures(end sim.View) []declare.Measure {
	overdue := 2 * w.latencies.Longest().Duration
	var stuck measure.Intervals
	for id, leader := range w.leaders {
		if w.leaderOn(end, sim.NodeID(id)) == nil || leader.term < w.highestTerm {
			continue // crashed or replaced, so its commands have no latency
		}
		for _, command := range leader.pending {
			if wait := measure.Between(command.at, sim.Never, end.Now()); wait.Length() > overdue { // Never: still open
				stuck = append(stuck, wait)
			}
		}
	}
	all := append(slices.Clip(w.latencies), stuck.After(w.warmUpEnd)...)
	m := declare.MeanDuration("commit latency", "ms", all, measure.Span{From: w.warmUpEnd, To: end.Now()}).As(measure.KindLatency)
	m.N = max(m.N, 1) // like the other means (see declare.Period.Mean), one without observations has N = 1, not 0
	return []declare.Measure{m}
}
