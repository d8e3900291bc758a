package rare

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Map converts times in a compressed run to times in the real run that it represents.
type Map struct {
	knots  []knot
	end    sim.Time // the end of the compressed run
	until  sim.Time // the end of the real run
	window sim.Time
}

// knot is a breakpoint in the mapping from compressed (simulated) time to real time. There is one at each fault or
// repair. Both times advance together until the next knot, and any skipped time lies just before that knot.
type knot struct{ at, real sim.Time }

// Compress shortens every gap between a plan's transitions to at most the window, including the time before the first
// transition and after the last. It drops entries at or after until. A run of the new plan ends at Map.End, and the
// [Map] converts its times back to those of the original plan.
func Compress(plan fault.Plan, until sim.Time, window time.Duration) (fault.Plan, *Map, error) {
	var errs []error
	if window <= 0 {
		errs = append(errs, fmt.Errorf("rare: Compress: window is %v, want more than 0", window))
	}
	if until <= 0 || until == sim.Never {
		errs = append(errs, fmt.Errorf("rare: Compress: until is %v, want a time after the start", until))
	}
	m := &Map{until: until, window: sim.Time(window), knots: []knot{{0, 0}}}
	var short fault.Plan
	last := knot{}
	for i, e := range plan {
		if e.Time < last.real {
			errs = append(errs, fmt.Errorf("rare: Compress: plan[%d] is at %v, want no earlier than the entry before it, at %v", i, e.Time, last.real))
			break
		}
		if e.Time >= until {
			break
		}
		if e.Time > last.real {
			last = knot{last.at + min(m.window, e.Time-last.real), e.Time}
			m.knots = append(m.knots, last)
		}
		short = append(short, sim.At{Time: last.at, Action: e.Action})
	}
	if err := errors.Join(errs...); err != nil {
		return nil, nil, err
	}
	m.end = last.at + min(m.window, until-last.real)
	return short, m, nil
}

// End returns when the compressed run ends.
func (m *Map) End() sim.Time { return m.end }

// Real converts a time in the compressed run to real time. A transition maps to its own real time, so the state at the
// end of a window is taken to last through the removed time that follows it.
func (m *Map) Real(t sim.Time) sim.Time {
	if t >= m.end {
		return m.until
	}
	k := m.knots[m.before(t)]
	return k.real + (t - k.at)
}

// before returns the index of the last fault or repair (knot) at or before the compressed time t.
func (m *Map) before(t sim.Time) int {
	return sort.Search(len(m.knots), func(i int) bool { return m.knots[i].at > t }) - 1
}

// Windows returns the number of gaps that were shortened.
func (m *Map) Windows() int {
	n := 0
	for i := range m.knots {
		if m.cut(i) {
			n++
		}
	}
	return n
}

// cut reports whether any idle time was skipped between the i-th fault or repair (knot) and the next.
func (m *Map) cut(i int) bool {
	to := knot{m.end, m.until}
	if i+1 < len(m.knots) {
		to = m.knots[i+1]
	}
	return to.real-m.knots[i].real > to.at-m.knots[i].at
}

// windowEnd returns the compressed time at which the simulated stretch after the i-th fault or repair (knot) ends.
func (m *Map) windowEnd(i int) sim.Time {
	if i+1 < len(m.knots) {
		return m.knots[i+1].at
	}
	return m.end
}

// Report converts a report on the compressed run to real time.
func (m *Map) Report(r *measure.Report) *measure.Report {
	real := &measure.Report{Span: m.span(r.Span), Transient: m.span(r.Transient), Degradations: r.Degradations}
	for _, o := range r.Outages {
		o.Span = m.span(o.Span)
		o.Blame, o.Parts = slices.Clone(o.Blame), slices.Clone(o.Parts)
		for i := range o.Blame {
			o.Blame[i].Since = m.Real(o.Blame[i].Since)
		}
		for i := range o.Parts {
			o.Parts[i].Span = m.span(o.Parts[i].Span)
		}
		real.Outages = append(real.Outages, o)
	}
	for _, n := range r.Nodes {
		real.Nodes = append(real.Nodes, measure.Node{Down: m.spans(n.Down), Paused: m.spans(n.Paused)})
	}
	return real
}

func (m *Map) span(s measure.Span) measure.Span {
	return measure.Span{From: m.Real(s.From), To: m.Real(s.To)}
}

func (m *Map) spans(list []measure.Span) []measure.Span {
	var real []measure.Span
	for _, s := range list {
		real = append(real, m.span(s))
	}
	return real
}
