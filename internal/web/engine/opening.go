package engine

import (
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The first view is so many usual delays wide. On a laptop, an arrow is then at least 35 pixels wide.
const (
	fewestDelaysInView = 4
	maxDelaysInView    = 22
)

// flight is the time that a delivered message spent in the network.
type flight struct{ sent, arrived sim.Time }

func (f flight) middle() sim.Time { return (f.sent + f.arrived) / 2 }

// flightsOf returns the recorded messages between different nodes, in order of arrival.
func flightsOf(t *trace.Trace) (flights []flight) {
	for _, e := range t.Whole() {
		if e.Kind != sim.Deliver || e.From == e.To {
			continue
		}
		if send, isRecorded := t.Index(e.Link); isRecorded && t.Events[send].Time < e.Time {
			flights = append(flights, flight{t.Events[send].Time, e.Time})
		}
	}
	return flights
}

func medianDelay(flights []flight) sim.Time {
	var delays []sim.Time
	for _, f := range flights {
		delays = append(delays, f.arrived-f.sent)
	}
	slices.Sort(delays)
	return delays[len(delays)/2]
}

// openAtWork chooses the cursor and the diagram's window for a run in which the reader will cause the first fault. The cursor is
// among messages, near the suggested time if there are any. It returns false if the scenario stages an execution of its own.
func openAtWork(o *scenario.Outcome, suggested sim.Time) (at sim.Time, ok bool) {
	if isStaged(o) {
		return 0, false
	}
	flights := flightsOf(o.Trace)
	if len(flights) == 0 {
		return earliestAction(o), o.Plan.Scenario.Declaration().Serves
	}
	busyFrom := flights[0].sent
	busyTo := flights[len(flights)-1].arrived
	delay := medianDelay(flights)
	width := min(max(timeForNotes(o), fewestDelaysInView*delay), maxDelaysInView*delay)

	at = max(min(suggested, whileRolesChange(o)), earliestAction(o))
	if len(o.History) > 0 { // a fault that precedes the clients would not be measured
		at = max(at, o.History[0].Invoke+width)
	}
	next := slices.IndexFunc(flights, func(f flight) bool { return f.arrived > at })
	if next >= 0 && busyTo-busyFrom > width {
		at = max(at, flights[next].middle())
	} else { // the work is brief, and most of it should still be to come
		at = flights[len(flights)/3].middle()
	}

	if o.Result.Now > width { // otherwise the whole run fits
		margin := min(width, busyTo-busyFrom) / 10 // for the labels of the first and the last event
		width = min(width, busyTo-busyFrom+2*margin)
		from := min(at-width/2, busyTo+margin-width)
		o.Picture.From = max(from, busyFrom-margin, 0)
		o.Picture.To = o.Picture.From + width
	}
	return at, true
}

// earliestAction returns a time by which any store that a run may be compared with has elected a leader. It is 0 for other protocols.
func earliestAction(o *scenario.Outcome) sim.Time {
	const (
		usualElection = sim.Time(500 * time.Millisecond)
		shareOfRun    = 20 // a short run keeps nearly all of its time for the reader
	)
	if !o.Plan.Scenario.Declaration().Serves {
		return 0
	}
	return min(usualElection, o.Result.Now/shareOfRun)
}

// whileRolesChange returns a time at which most changes of role are still to come, as while a rumor spreads. A protocol with a leader
// is better shown after its election, so it gets sim.Never.
func whileRolesChange(o *scenario.Outcome) sim.Time {
	var changes []sim.Time
	roles := map[sim.NodeID]string{}
	for _, e := range o.Trace.Whole() {
		if e.Kind != sim.BadgeSet {
			continue
		}
		if e.Time > 0 && e.Role != roles[e.Node] {
			changes = append(changes, e.Time)
		}
		roles[e.Node] = e.Role
	}
	if changes == nil || o.Plan.Scenario.Declaration().LeadingRole() != "" {
		return sim.Never
	}
	return changes[len(changes)/3]
}

// timeForNotes returns the longest window in which each note, such as a timestamp, has room for its text. The notes of clients can
// be left out, since the narration has them.
func timeForNotes(o *scenario.Outcome) sim.Time {
	const notesInView = 14
	var times []sim.Time
	for _, e := range o.Trace.Whole() {
		if e.Kind == sim.Note {
			times = append(times, e.Time)
		}
	}
	if len(times) <= notesInView || len(o.History) > 0 {
		return sim.Never
	}
	return (times[len(times)-1] - times[0]) / sim.Time(len(times)) * notesInView
}

// isStaged reports whether a scenario has requests, drops or faults that the first view should show.
func isStaged(o *scenario.Outcome) bool {
	s := o.Plan.Scenario
	if s.Clients != nil && len(s.Clients.Script) > 0 || s.Network.Drop != nil || s.Trace.Whole {
		return true
	}
	faults := o.Plan.Faults
	return len(faults) > 0 && faults[len(faults)-1].Time > 0
}
