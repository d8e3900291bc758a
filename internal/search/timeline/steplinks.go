package timeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// Link ties the lines of a fault or a step to its event.
type Link struct {
	Lines   []string
	Event   uint64
	IsFault bool
}

// Columns takes the lines apart as format has put them together.
func (l Link) Columns() (isMarked bool, when, text string) {
	first, isMarked := strings.CutPrefix(l.Lines[0], ">")
	when, text, _ = strings.Cut(strings.TrimSpace(first), " ")
	text = strings.TrimSpace(text)
	for _, line := range l.Lines[1:] {
		text += " " + strings.TrimSpace(line)
	}
	return isMarked, when, text
}

// shownFault is a fault of the summary.
type shownFault struct {
	event *trace.Event // nil if it has none
	lines []string
}

// Links returns the faults and the steps that Lines has told, in its order. It leaves out a fault that has no event.
func (r *Run) Links() (links []Link) {
	for _, f := range r.shownFaults {
		if f.event != nil {
			links = append(links, Link{Lines: f.lines, Event: f.event.ID, IsFault: true})
		}
	}
	for _, s := range slices.Concat(r.shown, r.shownTurn) {
		links = append(links, Link{Lines: s.lines, Event: s.anchor()})
	}
	return links
}

// eventOf returns the event that records a fault, or nil. Other faults may happen at the same instant.
func (r *Run) eventOf(fault sim.At) *trace.Event {
	candidates := r.events(func(e *trace.Event) bool { return e.Time == fault.Time && e.Kind.Fault() })
	if i := slices.IndexFunc(candidates, func(e *trace.Event) bool { return records(e, fault.Action) }); i >= 0 {
		return candidates[i]
	}
	// Some actions are recorded in other words, or only by their consequences.
	node, hasNode := sim.Subject(fault.Action)
	if i := slices.IndexFunc(candidates, func(e *trace.Event) bool { return !hasNode || e.Node == node }); i >= 0 {
		return candidates[i]
	}
	return nil
}

// records reports whether an event is the record of an action.
func records(e *trace.Event, action sim.Action) bool {
	switch a := action.(type) {
	case sim.Crash:
		return e.Kind == sim.Crashed && e.Node == a.Node
	case sim.Pause:
		return e.Kind == sim.Paused && e.Node == a.Node
	case sim.StepWall:
		return e.Kind == sim.WallStepped && e.Node == a.Node
	case sim.Cut:
		return e.Kind == sim.CutMade && e.Cut != nil && slices.Equal(e.Cut.From, a.From) && slices.Equal(e.Cut.To, a.To)
	}
	return e.Kind == sim.Custom && e.Text == fmt.Sprint(action)
}

// faultAt returns the first fault at a time, or the sending of a message that suffers one. It returns nil if there is neither.
func (r *Run) faultAt(at sim.Time) *trace.Event {
	isDisturbed := r.disturbedMessages()
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		if e.Time == at && (e.Kind.Fault() || e.Kind == sim.Send && isDisturbed[e.Name()]) {
			return e
		}
	}
	return nil
}

// Events returns the sorted IDs of the events that Lines has told: the steps with their messages, and the faults with their
// repairs.
func (r *Run) Events() []uint64 {
	isTold := r.eventsOfSteps(slices.Concat(r.shown, r.shownTurn))
	for _, l := range r.Links() {
		isTold[l.Event] = true
	}
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		isFault := e.Kind.Fault() && !e.Message()
		isFateOfMessage := e.Message() && isTold[e.Link]
		if (isFault || isFateOfMessage) && (r.Last == 0 || e.ID <= r.Last) {
			isTold[e.ID] = true
		}
	}
	return slices.Sorted(maps.Keys(isTold))
}

// Shortened returns the trace with only the Events, the roles, and some number of its last events. It reports whether the
// trace had more than that number.
func (r *Run) Shortened(last int) (t *trace.Trace, isShortened bool) {
	all := r.Trace.Events
	if len(all) <= last {
		return r.Trace, false
	}
	told := r.Events()
	from := all[len(all)-last].ID
	return r.excerpt(0, func(e *trace.Event) bool {
		_, isTold := slices.BinarySearch(told, e.ID)
		return isTold || e.ID >= from
	}), true
}
