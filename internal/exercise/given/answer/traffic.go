package answer

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/text/readable"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// maxTraffic is the most events of random traffic that are listed. More would not fit on a screen.
const maxTraffic = 30

const timeDigits = 4

// OfTraffic returns the events of random traffic with their timestamps, in order of time. It has no rows if the events are many,
// or if the trace, which may be nil, lacks some.
func OfTraffic(t *trace.Trace) Answer {
	if t == nil || t.Header.Level == trace.Faults || t.Header.LeftBefore+t.Header.LeftAfter > 0 {
		return Answer{}
	}
	a := Answer{Heading: "Events and their timestamps", Columns: []string{"time", "node", "action", "timestamp"}}
	senders := map[sim.NodeID]sim.NodeID{} // by receiver, while it handles the message
	handling := 0                          // the index of the latest timer's record
	// A message waits for its sender's writes. If one never ends, the trace cannot tell a send from a local event.
	isStuck := map[sim.NodeID]bool{}
	for i := range t.Events {
		switch e := &t.Events[i]; e.Kind {
		case sim.Persist:
			endsWrite := func(later trace.Event) bool { return later.Kind == sim.Durable && later.Link == e.ID }
			if !slices.ContainsFunc(t.Events[i:], endsWrite) {
				isStuck[e.Node] = true
			}
		case sim.Recovered:
			delete(isStuck, e.Node)
		case sim.Deliver:
			senders[e.To] = e.From
		case sim.Timeout:
			delete(senders, e.Node)
			handling = i
		case sim.Note:
			action := "local"
			if from, isReceipt := senders[e.Node]; isReceipt {
				action = "receive from " + from.String()
			} else if to := receiverOf(e, t.Events[handling:]); to != sim.Nobody {
				action = "send to " + to.String()
			} else if isStuck[e.Node] {
				action = "local, or a send that waits for the disk"
			}
			stamp := strings.TrimSuffix(stampOf(e), "@"+e.Node.String()) // the row has the node of a Lamport timestamp
			at := time.Duration(readable.Round(float64(e.Time), timeDigits))
			a.Rows = append(a.Rows, []string{at.String(), e.Node.String(), action, stamp})
		}
		if len(a.Rows) > maxTraffic {
			return Answer{}
		}
	}
	return a
}

// stampOf returns the timestamp in a note, as a message has it. A trace puts the name of the type around a vector.
func stampOf(note *trace.Event) string {
	_, typeName, _ := strings.Cut(note.Value.Type, ".")
	if inner, isWrapped := strings.CutPrefix(note.Value.Text, typeName+"("); isWrapped {
		return strings.TrimSuffix(inner, ")")
	}
	return note.Value.Text
}

// receiverOf returns the node to which the event of a note sent its timestamp, or sim.Nobody. The message may leave later than the
// note, after a write to the disk, but not after a restart, which can repeat a timestamp.
func receiverOf(note *trace.Event, records []trace.Event) sim.NodeID {
	for i := range records {
		switch e := &records[i]; {
		case e.Kind == sim.Send && e.From == note.Node && e.Value.Text == stampOf(note):
			return e.To
		case e.Kind == sim.Recovered && e.Node == note.Node:
			return sim.Nobody
		}
	}
	return sim.Nobody
}
