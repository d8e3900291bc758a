package scenario

import (
	"cmp"
	"slices"
	"sort"

	"lightcone/internal/draw/zoom"
	"lightcone/sim"
	"lightcone/sim/measure"
	"lightcone/sim/trace"
)

// Limits on the diagram of a fault, in events of the trace.
const (
	drawnWhole  = 2000 // an SVG diagram holds a run with this many
	beforeFault = 200
	afterEffect = 150
	maxRepeated = 1_000_000 // handler calls; a longer run is not repeated for a picture, which then has only faults and roles
)

// reportWidth is the width in pixels at which a diagram fits into a report.
const reportWidth = 1200

// FirstFault returns the time from the run's first fault to the end of its effect, and a trace that covers it. The span is zero
// if the run has no fault or can be drawn whole, or if a failure, a study or the scenario has chosen a view.
func (o *Outcome) FirstFault() (*trace.Trace, measure.Span) {
	t := o.Trace
	p := o.diagramOptions("svg")
	isChosen := p.From != 0 || p.To != 0 || p.MaxEvents != 0 || p.Marks != nil || o.Plan.Scenario.Trace.Whole
	isShort := len(t.Events) <= drawnWhole && t.Header.LeftAfter == 0
	faults := o.Plan.Happened()
	// A fault at time 0 is a condition of the whole run, and no event in it.
	first := slices.IndexFunc(faults, func(f sim.At) bool { return 0 < f.Time && f.Time < o.Result.Now })
	if isChosen || isShort || first < 0 {
		return t, measure.Span{}
	}
	at := faults[first].Time
	whole := t.Whole()
	endsTooEarly := t.Header.LeftAfter > 0 && len(whole)-indexAt(whole, at) < afterEffect
	if endsTooEarly && o.Result.Events <= maxRepeated {
		t = o.TraceFrom(at)
	}
	return t, measure.Span{From: at, To: o.effectEnd(t.Events, at)}
}

// aroundFirstFault returns a trace and the options that draw the span of FirstFault, with some events on either side.
func (o *Outcome) aroundFirstFault(p trace.Options) (*trace.Trace, trace.Options) {
	t, effect := o.FirstFault()
	if effect.From == 0 {
		return t, p
	}
	at := effect.From
	settled := effect.To
	w := zoom.Span{To: o.Result.Now}
	if next := indexAt(t.Events, settled) + afterEffect; next < len(t.Events) {
		w.To = max(t.Events[next].Time, settled+(settled-at)/2)
	}
	w.From = max(0, at-(w.To-at)/5)
	w = w.Rounded()
	if earliest := indexAt(t.Events, at) - beforeFault; earliest >= 0 && t.Events[earliest].Time > w.From {
		// The diagram drops its last events if there are too many, so those before the fault must not crowd it out.
		w.From = zoom.Span{From: t.Events[earliest].Time, To: at}.Rounded().From
	}
	p.From = w.From
	p.To = w.To
	p.Width = cmp.Or(p.Width, reportWidth)
	return t, p
}

// effectEnd returns when the effect of a fault is over: at the end of the next outage, or else at the next change of a
// role. It ignores an effect that begins too late for the same diagram.
func (o *Outcome) effectEnd(events []trace.Event, fault sim.Time) sim.Time {
	start := indexAt(events, fault)
	horizon := min(start+drawnWhole, len(events))
	if o.Simulated != nil {
		for _, outage := range o.Simulated.Outages {
			if outage.To > fault && indexAt(events, outage.From) <= horizon {
				return outage.To
			}
		}
	}
	roles := map[sim.NodeID]string{}
	for i := range events[:horizon] {
		e := &events[i]
		if e.Kind != sim.BadgeSet {
			continue
		}
		if before, known := roles[e.Node]; known && before != e.Role && e.Time > fault {
			return e.Time
		}
		roles[e.Node] = e.Role
	}
	return fault
}

// indexAt returns the index of the first event at or after a time.
func indexAt(events []trace.Event, at sim.Time) int {
	return sort.Search(len(events), func(i int) bool { return events[i].Time >= at })
}
