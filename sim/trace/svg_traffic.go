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

// asGiven rewrites a short run of random traffic as a given execution, whose events are named lane by lane. It returns
// any other trace unchanged.
func asGiven(t *Trace) *Trace {
	var notes []int
	isTraffic := false
	for i := range t.Events {
		switch e := &t.Events[i]; {
		case e.Kind == sim.Send && !strings.HasPrefix(e.Value.Type, trafficMessage):
			return t
		case e.Kind == sim.Send:
			isTraffic = true
		case e.Kind == sim.Note:
			notes = append(notes, i)
		}
	}
	if !isTraffic || len(notes) > len(eventNames) {
		return t
	}
	events := slices.Clone(t.Events)
	for i := range events {
		if events[i].Message() {
			events[i].Value.Type = given.MessageType
		}
	}
	slices.SortStableFunc(notes, func(a, b int) int { return int(events[a].Node - events[b].Node) })
	for n, i := range notes {
		note := events[i]
		stamped := given.Stamped{Label: eventNames[n : n+1], Stamp: bareStamp(&note)}
		note.Value = Value{Type: given.StampedType, Text: stamped.String()}
		events[i] = note
		if i > 0 && events[i-1].Kind == sim.Send { // a given event is noted before its send
			note.ID = events[i-1].ID - 1 // Index needs ascending IDs
			events[i] = events[i-1]
			events[i-1] = note
		}
	}
	return &Trace{Header: t.Header, Events: events}
}

// bareStamp returns a stamp as an exercise writes it: without the name of its type, or the node that its lane shows.
func bareStamp(note *Event) string {
	text := strings.TrimSuffix(note.Value.Text, "@"+note.Node.String())
	if vector, ok := strings.CutPrefix(text, "Vector("); ok {
		return strings.TrimSuffix(vector, ")")
	}
	return text
}
