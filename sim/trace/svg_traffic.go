package trace

import (
	"slices"
	"strings"

	"lightcone/internal/exercise/given"
	"lightcone/sim"
)

// trafficMessage starts the type name of the messages of package traffic, each of whose notes is the stamp of an event.
const trafficMessage = "traffic.Message["

// eventNames limits the random traffic that is drawn in the style of a textbook.
const eventNames = "abcdefghijklmnopqrstuvwxyz"

// stampsOf returns the indexes of the stamps in a run of random traffic, lane by lane. It returns nil for any other run.
func stampsOf(t *Trace) (notes []int) {
	isTraffic := false
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Kind == sim.Send && !strings.HasPrefix(e.Value.Type, trafficMessage):
			return nil
		case e.Kind == sim.Send:
			isTraffic = true
		case e.Kind == sim.Note:
			notes = append(notes, i)
		}
	}
	if !isTraffic {
		return nil
	}
	slices.SortStableFunc(notes, func(a, b int) int { return int(t.Events[a].Node - t.Events[b].Node) })
	return notes
}

// withStamps returns a copy of a trace in which some notes are the events of a given execution. The first ones have names.
func withStamps(t *Trace, notes []int) *Trace {
	events := slices.Clone(t.Events)
	for n, i := range notes {
		text := bareStamp(&events[i])
		if n < len(eventNames) {
			text = given.Stamped{Label: eventNames[n : n+1], Stamp: text}.String()
		}
		events[i].Value = Value{Type: given.StampedType, Text: text}
	}
	// A given event is noted before its send, so that its effects include the message.
	order := newLazyOrder(t)
	for _, i := range notes {
		handler := order.Handler(i)
		if handler < 0 {
			continue
		}
		if n := slices.IndexFunc(events[handler:i], func(e Event) bool { return e.Kind == sim.Send }); n >= 0 {
			send := handler + n
			note := events[i]
			note.ID = events[send].ID - 1 // Index needs ascending IDs
			copy(events[send+1:i+1], events[send:i])
			events[send] = note
		}
	}
	return &Trace{Header: t.Header, Events: events}
}

// forStage lets the web page draw every stamp of a short run of random traffic. It returns any other trace unchanged.
// The events are named in the order of time, so that a fault renames none that comes before it.
func forStage(t *Trace) *Trace {
	const maxStamps = 200
	if notes := stampsOf(t); notes != nil && len(notes) <= maxStamps {
		return withStamps(t, slices.Sorted(slices.Values(notes)))
	}
	return t
}

// asGiven rewrites a short run of random traffic as a given execution, whose events are named lane by lane. It returns
// any other trace unchanged.
func asGiven(t *Trace) *Trace {
	notes := stampsOf(t)
	if notes == nil || len(notes) > len(eventNames) {
		return t
	}
	t = withStamps(t, notes)
	events := t.Events
	for i := range events {
		if events[i].Message() {
			events[i].Value.Type = given.MessageType
		}
	}
	return t
}

// bareStamp returns a stamp as an exercise writes it: without the name of its type, or the node that its lane shows.
func bareStamp(note *Event) string {
	text := strings.TrimSuffix(note.Value.Text, "@"+note.Node.String())
	if vector, ok := strings.CutPrefix(text, "Vector("); ok {
		return strings.TrimSuffix(vector, ")")
	}
	return text
}
