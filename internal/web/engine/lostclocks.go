package engine

import (
	"fmt"

	"lightcone/protocols/traffic"
	"lightcone/sim"
)

// stamper is a process that stamps its events with a logical clock, as those of package traffic do.
type stamper interface {
	Counts() traffic.Counts
	Events() int // includes the events that it has recalled from its disk
}

// lostClocks finds the first node that restarts with an earlier logical clock than it had. From then on the timestamps no longer
// follow the causality that the diagram highlights.
type lostClocks struct {
	events   []int  // by node: the number of events that its clock covers
	sentence string // "" if no clock was lost
}

// inspect looks at a node after a step.
func (l *lostClocks) inspect(v sim.View, id sim.NodeID) {
	p, ok := v.Process(id).(stamper)
	if !ok || l.sentence != "" {
		return
	}
	if l.events == nil {
		l.events = make([]int, v.Nodes())
	}
	if p.Events() < l.events[id] {
		what := "without its logical clock"
		if p.Events() > 0 {
			what = "with an old value of its logical clock"
		}
		l.sentence = fmt.Sprintf("At %s, %v restarted %s, so the timestamps no longer show which event happened before which.",
			roughly(v.Now()), id, what)
	}
	l.events[id] = p.Events()
}
