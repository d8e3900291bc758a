package fault

import (
	"cmp"
	"iter"

	"lightcone/sim"
)

// Trace replays outage intervals exactly, for example from a log of real failures. It uses no randomness. An interval
// that extends past the end of the window ends there, but a node that never recovers in the trace stays down.
type Trace struct {
	Name      string // default: trace
	Kind      Kind   // the fault to inject in each interval; any kind but Stop
	Degree    Degree // the severity, for kinds that have one
	Intervals Intervals
}

// Validate reports every problem with the generator.
func (l Trace) Validate(nodes int) error {
	p := problems{subject: "Trace"}
	p.name(l.Name)
	p.kind(l.Kind, l.Degree, nodes)
	if err := l.Intervals.Validate(nodes); err != nil {
		p.errs = append(p.errs, err)
	}
	return p.err()
}

// Outages yields the intervals that overlap the window.
func (l Trace) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		countByNode := make(map[sim.NodeID]int) // numbers each node's intervals, for the names of the faults
		for _, v := range l.Intervals {
			countByNode[v.Node]++
			if v.From >= w.Until || v.To <= w.From {
				continue
			}
			act := injection{kind: l.Kind, degree: l.Degree}.on(w, v.Node, countByNode[v.Node])
			o := Outage{From: max(v.From, w.From), To: v.To, Action: act}
			if !yield(o) {
				return
			}
		}
	}
}

// label returns the generator's name, which goes into the names of its faults.
func (l Trace) label() string { return cmp.Or(l.Name, "trace") }
