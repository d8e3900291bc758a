package timeline

import (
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
	at    sim.Time
	lines []string
}

// Links returns the faults and the steps that Lines has told, in its order. It leaves out a fault that has no event.
func (r *Run) Links() (links []Link) {
	for _, f := range r.shownFaults {
		if e := r.faultAt(f.at); e != nil {
			links = append(links, Link{Lines: f.lines, Event: e.ID, IsFault: true})
		}
	}
	for _, s := range slices.Concat(r.shown, r.shownTurn) {
		links = append(links, Link{Lines: s.lines, Event: s.anchor()})
	}
	return links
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
