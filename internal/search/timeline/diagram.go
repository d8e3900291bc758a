package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// shownStep is a step of the summary.
type shownStep struct {
	*handler
	text  string
	lines []string
}

// Diagram is the part of a run that its summary tells.
type Diagram struct {
	Trace   *trace.Trace
	Options trace.Options
	Omits   string // what the trace lacks within its span, or ""
}

// diagramWidth keeps the captions legible when the whole diagram is on a screen, in pixels.
const diagramWidth = 1400

// Diagram returns a diagram that opens on the steps of Lines, and marks them. Its trace has at least some number of the last
// events of the run. If the steps span more than that, it has only those steps, the faults and the roles. Diagram returns nil if
// Lines has shown no step, or if no property is violated, since only the end of such a run shows a storm or what a check has seen.
func (r *Run) Diagram(events int) *Diagram {
	if r.shown == nil || r.Last == 0 && !r.Stalled {
		return nil
	}
	d := &Diagram{Options: trace.Options{Mapping: trace.Rank, Width: diagramWidth}}
	last := cmp.Or(r.Last, r.Trace.Events[len(r.Trace.Events)-1].ID)
	trace.At(r.End, last, r.Failure).Show(r.Trace, &d.Options) // ends the window, and marks the failure
	d.Options.Marks = append(r.markSteps(), d.Options.Marks...)

	isNeeded := r.eventsOfSteps(r.shown)
	isNeeded[last] = true
	first := slices.IndexFunc(r.Trace.Events, func(e trace.Event) bool { return isNeeded[e.ID] })
	if len(r.shown) > 1 { // a single step would leave the window empty
		d.Options.From = r.Trace.Events[first].Time
	}
	d.Options.From = min(d.Options.From, r.Trace.Events[first].Time)
	first = min(first, max(len(r.Trace.Events)-events, 0))

	isFolded := r.foldedEvents()
	d.Trace = r.excerpt(first, func(e *trace.Event) bool { return isNeeded[e.ID] || !isFolded(e) })
	if r.Watcher.HasFolded() {
		d.Omits = "the lower layer"
	}
	if len(d.Trace.Whole()) > events { // an SVG would end before the last steps
		d.Trace = r.excerpt(first, func(e *trace.Event) bool { return isNeeded[e.ID] })
		d.Omits = "the other steps"
	}
	return d
}

// markSteps returns a mark for each step, with its line as the caption.
func (r *Run) markSteps() (marks []trace.Mark) {
	for _, s := range r.shown {
		caption := fmt.Sprintf("%v %s", search.Briefly(s.Time), s.text)
		if s.marked {
			caption = "> " + caption
		}
		marks = append(marks, trace.Mark{Events: []uint64{s.anchor()}, Caption: trace.Caption(caption)})
	}
	return marks
}

// anchor returns the ID of the event that stands for a handler in a diagram.
func (h *handler) anchor() uint64 {
	if h.isFromBelow && h.effects != nil {
		return h.effects[0].ID
	}
	return h.ID
}

// eventsOfSteps returns the IDs of the steps' events, with both ends of their messages.
func (r *Run) eventsOfSteps(steps []shownStep) map[uint64]bool {
	isNeeded := map[uint64]bool{}
	if len(steps) == 0 {
		return isNeeded
	}
	isSent := map[uint64]bool{}
	for _, s := range steps {
		isNeeded[s.anchor()] = true
		if s.Kind == sim.Deliver && s.anchor() == s.ID {
			isNeeded[s.Link] = true
		}
		for _, effect := range s.effects {
			isNeeded[effect.ID] = true
		}
		for _, e := range s.sends {
			isSent[e.ID] = true
		}
	}
	isDisturbed := r.disturbedMessages()
	for _, e := range r.Trace.Events {
		if e.Message() && (isSent[e.ID] || isSent[e.Link] || isDisturbed[e.Name()] && e.Time >= steps[0].Time) {
			isNeeded[e.ID] = true
		}
	}
	return isNeeded
}

// foldedEvents returns a test for the events of the lower layers, and for the notes of replicas that only repeat a
// command. The test must see the events in order.
func (r *Run) foldedEvents() func(*trace.Event) bool {
	l := &r.Watcher.layers
	isFolded := map[uint64]bool{}
	for _, h := range r.all {
		for _, s := range h.effects {
			isFolded[s.ID] = h.originals != nil
		}
	}
	return func(e *trace.Event) bool {
		if e.Kind == sim.BadgeSet { // it has the ID of another event
			return false
		}
		// The loss of a message and the end of a write have no value, so they follow the event that they link to.
		isFolded[e.ID] = isFolded[e.ID] || isFolded[e.Link] || l.lower[e.Node] != "" && l.isLower(e)
		return isFolded[e.ID]
	}
}

// excerpt returns the trace with those of its events from an index on that pass a test. It keeps all starts, faults and roles,
// which give the lanes their state.
func (r *Run) excerpt(first int, keeps func(*trace.Event) bool) *trace.Trace {
	t := &trace.Trace{Header: r.Trace.Header}
	roles := map[sim.NodeID]string{}
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		isLayered := r.Watcher.layers.lower[e.Node] != ""
		var isKept bool
		switch {
		case e.Kind == sim.BadgeSet:
			isKept = e.Role != roles[e.Node] || i >= first && !isLayered && keeps(e)
			roles[e.Node] = e.Role
		case e.Kind == sim.Init, e.Kind.Fault() && !e.Message():
			isKept = true
			if e.Kind == sim.Crashed {
				delete(roles, e.Node)
			}
		default:
			isKept = keeps(e) && i >= first
		}
		if isKept {
			kept := *e
			if e.Kind == sim.BadgeSet && isLayered { // its later changes are left out, so the text would be stale
				kept.Text = ""
			}
			t.Events = append(t.Events, kept)
		} else if i < first {
			t.Header.LeftBefore++
			t.Header.First = max(t.Header.First, r.Trace.Events[first].ID)
		}
	}
	return t
}
