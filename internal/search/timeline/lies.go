package timeline

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// fewestLies is the room that lies get even if other faults fill a timeline.
const fewestLies = 2

// lie is a false message that has arrived.
type lie struct {
	truth *trace.Event // the Send of what the protocol meant to say
	told  *trace.Event // the first Deliver
	to    []sim.NodeID // all nodes that were told the same in place of that broadcast
}

// hasLied reports whether the sender of a message had begun to lie when it sent the message.
func (r *Run) hasLied(sent *trace.Event) bool {
	return slices.ContainsFunc(r.Faults, func(fault sim.At) bool {
		a, isLie := fault.Action.(sim.Lie)
		return isLie && a.Node == sent.From && fault.Time <= sent.Time
	})
}

// lies returns the false messages of a run, in the order of their arrival.
func (r *Run) lies() []*lie {
	type identity struct {
		at          sim.Time
		from        sim.NodeID
		truth, told trace.Value
	}
	var all []*lie
	known := map[identity]*lie{}
	for _, e := range r.events(func(e *trace.Event) bool { return e.Kind == sim.Deliver }) {
		i, found := r.Trace.Index(e.Link)
		if !found {
			continue
		}
		sent := &r.Trace.Events[i]
		if sent.Kind != sim.Send || sent.Value == e.Value || !r.hasLied(sent) {
			continue
		}
		id := identity{sent.Time, sent.From, sent.Value, e.Value}
		if known[id] == nil {
			known[id] = &lie{truth: sent, told: e}
			all = append(all, known[id])
		}
		known[id].to = append(known[id].to, e.To)
	}
	return all
}

// lieLines returns lines for the last few lies of each node in each type of message, so that false heartbeats do not hide
// a false vote.
func (r *Run) lieLines(all []*lie) []faultLine {
	const maxAlike = 2
	type kind struct {
		from        sim.NodeID
		messageType string
	}
	shown := map[kind]int{}
	var lines []faultLine
	for _, l := range slices.Backward(all) {
		k := kind{l.truth.From, l.truth.Value.Type}
		shown[k]++
		if shown[k] > maxAlike {
			continue
		}
		told, truth := r.contrast(l.told, l.truth)
		text := fmt.Sprintf("%v lies to %s: sends %s instead of %s", k.from, teller.Nodes(distinct(l.to)), told, truth)
		lines = append(lines, lineAt(l.truth, text))
	}
	slices.Reverse(lines)
	return lines
}

// contrast returns the contents of two different messages. If they are too long to differ once they are shortened, it leaves out
// the fields with which both begin.
func (r *Run) contrast(a, b *trace.Event) (string, string) {
	if r.content(a) != r.content(b) {
		return r.content(a), r.content(b)
	}
	fieldsA := strings.Fields(a.Value.Text)
	fieldsB := strings.Fields(b.Value.Text)
	same := 0
	for same < min(len(fieldsA), len(fieldsB)) && fieldsA[same] == fieldsB[same] {
		same++
	}
	rest := func(e *trace.Event, fields []string) string {
		return abridged(typeName(e)+" ... "+strings.Join(fields[same:], " "), shortMessage)
	}
	return rest(a, fieldsA), rest(b, fieldsB)
}
