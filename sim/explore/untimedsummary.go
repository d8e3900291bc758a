package explore

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// longSummary is the number of lines above which the summary of an untimed run leaves out the deliveries.
const longSummary = 36

// untimedSummary is Story for an untimed run. The run has been minimized, so every delivery is needed.
func (r *Run) untimedSummary() []string {
	isOwnMessage := func(e *trace.Event) bool { return e.Kind == sim.Deliver && e.From == e.To }
	lines := r.tellWithoutTime(func(e *trace.Event) bool { return e.Kind != sim.Init && !isOwnMessage(e) })
	if len(lines) > longSummary {
		return r.tellWithoutTime(func(e *trace.Event) bool { return e.Kind == sim.Timeout })
	}
	return lines
}

// tellWithoutTime describes the notable events of each step. It also describes the last step, and those whose first event
// isListed selects.
func (r *Run) tellWithoutTime(isListed func(*trace.Event) bool) (lines []string) {
	t := narrator{Run: r, roles: make([]string, r.Trace.Header.Nodes)}
	events := r.Trace.Events
	for i, s := range r.Steps {
		var said []string
		for first := t.next; t.next < len(events) && events[t.next].ID <= r.records[i]; t.next++ {
			e := &events[t.next]
			isStep := t.next == first && (isListed(e) || r.overtakes[i] || i == len(r.Steps)-1)
			switch {
			case e.Kind == sim.Crashed && s.CrashAfter != nil:
				said = append(said, interruption(events[first:t.next], e.Node))
			case e.Kind == sim.Drop && e.From == e.To: // a crash has ended the node's own work
			case t.matters(e) || isStep:
				said = append(said, withoutDelay(t.Trace.Sentence(t.next)))
			}
		}
		if r.overtakes[i] {
			said = append(said, fmt.Sprintf("%v has not yet handled its message to itself", s.Node))
		}
		switch {
		case s.Random.Probe > 0:
			said = append(said, fmt.Sprintf("%v draws one of the lowest values of a random number", s.Node))
		case s.Random.Probe < 0:
			said = append(said, fmt.Sprintf("%v draws one of the highest values of a random number", s.Node))
		case s.Random.Index > 0:
			said = append(said, fmt.Sprintf("%v's random choices have outcome %d, counted from 0", s.Node, s.Random.Index))
		}
		margin := fmt.Sprintf("%3d  ", max(i+1-r.Trace.Header.Nodes, 0))
		for _, sentence := range said {
			lines = append(lines, margin+sentence)
			margin = "     "
		}
	}
	return lines
}

// interruption describes a crash inside a handler, which has had the given events.
func interruption(events []trace.Event, id sim.NodeID) string {
	for _, e := range slices.Backward(events) {
		switch e.Kind {
		case sim.Persist:
			return fmt.Sprintf("%v crashes inside this handler, after writing %s", id, e.Text)
		case sim.Send:
			if e.To != id {
				return fmt.Sprintf("%v crashes inside this handler, after sending to %v", id, e.To)
			}
		}
	}
	return fmt.Sprintf("%v crashes inside this handler, before any write or send", id)
}

// withoutDelay removes the time between an event and its cause from a sentence. It is always zero.
func withoutDelay(sentence string) string {
	const zero = " immediately"
	if i := strings.LastIndex(sentence, zero); i >= 0 {
		return sentence[:i] + sentence[i+len(zero):]
	}
	return sentence
}
