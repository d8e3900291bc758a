package trace

import (
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// faultSpan is the span of a lasting fault on a node, or on the network for [sim.Nobody]. Its fields are the indexes of
// the events that started and healed the fault; healed is -1 if the fault lasts to the end of the trace.
type faultSpan struct{ began, healed int }

// faultSpans returns the spans of all lasting faults, in starting order.
func (t *Trace) faultSpans() []faultSpan {
	var list []faultSpan
	for i := range t.Events {
		e := &t.Events[i]
		if e.Impairment == nil {
			continue
		}
		if e.Impairment.Starts() {
			list = append(list, faultSpan{i, -1})
			continue
		}
		for n := range list {
			if b := &t.Events[list[n].began]; list[n].healed < 0 && b.Node == e.Node && b.Impairment.Name == e.Impairment.Name {
				list[n].healed = i
				break
			}
		}
	}
	return list
}

// lies reports whether an event starts a lie.
func lies(e *Event) bool { return e.Impairment.Starts() && e.Impairment.Type == sim.Lying }

// faultLabel returns the label of a Custom event: its text without the node, on whose lane it stands, and without the
// fault's name.
func faultLabel(e *Event, names nodeNames) string {
	text := e.Text
	switch a := e.Action().(type) {
	case nil:
		if e.Impairment != nil {
			text = actions.WithoutName(text)
		}
	case sim.Rot:
		return brief(strings.TrimSuffix("disk corrupted: "+a.Key, ": "))
	case sim.Picked:
		text = actions.WithoutName(a.By.String())
	default:
		return brief(sim.ActionFormat{Names: names.of, NoName: e.Impairment.Starts(), NoNode: e.Node != sim.Nobody}.Text(a))
	}
	return brief(names.inText(text))
}

// crashDamage returns the end of the label of event i, a crash, if that replaces the node's disk. The event that announces such
// a crash is folded away, and the crash must not look like a plain one.
func (t *Trace) crashDamage(i int) string {
	if i == 0 || t.Events[i-1].Node != t.Events[i].Node {
		return ""
	}
	switch t.Events[i-1].Action().(type) {
	case sim.LoseDisk:
		return ", disk lost"
	case sim.OldDisk:
		return ", backup restored"
	}
	return ""
}
