package trace

import "lightcone/sim"

// LogLine is a line of a node's log. It is no event of the run, so that a new log line leaves the trace as it is.
type LogLine struct {
	After       uint64 // the ID of the last record before it
	Time        sim.Time
	Node        sim.NodeID
	Local, Wall sim.Local
	Text        string
}

// logType is the Value.Type of the note that shows a log line.
const logType = "log"

// withLogs returns the trace with a note for each log line in its fully recorded span. Like a BadgeSet, such a note
// repeats the ID of the event before it.
func (t *Trace) withLogs(logs []LogLine) *Trace {
	if len(logs) == 0 || !t.Header.Level.Records(sim.Note) {
		return t
	}
	x := t.extent()
	merged := &Trace{Header: t.Header}
	next := 0
	for _, l := range logs {
		place := max(t.firstAfter(l.After), next)
		if place <= x.first || place > x.last || l.Time > x.to {
			continue
		}
		merged.Events = append(merged.Events, t.Events[next:place]...)
		next = place
		merged.Events = append(merged.Events, Event{
			ID: t.Events[place-1].ID, Time: l.Time, At: l.Time, Kind: sim.Note, Node: l.Node, Local: l.Local, Wall: l.Wall,
			From: sim.Nobody, To: sim.Nobody, Value: Value{Type: logType, Text: tidyText(l.Text)},
		})
	}
	merged.Events = append(merged.Events, t.Events[next:]...)
	return merged
}
