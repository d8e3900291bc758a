package traffic

import (
	"fmt"
	"reflect"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describer is a Clock that formats its stamps for the state view. Other clocks' stamps are printed with fmt.Sprint.
type Describer[S any] interface {
	// Describe returns at least one field. The narration quotes the first.
	Describe(stamp S) []sim.Field
}

// receipt is what a process remembers for Inspect about the last message that it received.
type receipt[S any] struct {
	_            sim.InspectOnly
	event        int // the number of the receive event, from 1
	from         sim.NodeID
	sent, before S // the stamps of the message and of the preceding event
}

// Inspect shows the stamp of the last event. After a receive event, it says how the message moved the clock.
func (p *Process[S]) Inspect() sim.State {
	s := sim.State{Fields: p.describe(p.Last)}
	if p.Events() == 0 {
		for i := range s.Fields {
			if reflect.TypeFor[S]().Kind() != reflect.Slice { // a vector starts at zero
				s.Fields[i].Value = brief.None
			}
		}
	} else if r := &p.receipt; r.event == p.Events() {
		now, was := s.Fields[0], ""
		if r.event > 1 {
			if before := fmt.Sprint(p.describe(r.before)[0].Value); before != fmt.Sprint(now.Value) { // rounding can make them equal
				was = " from " + before
			}
		}
		s.Summary = fmt.Sprintf("received a message with %s %v from %v, and so moved%s to %v", now.Name, p.describe(r.sent)[0].Value, r.from, was, now.Value)
	}
	return s
}

func (p *Process[S]) describe(stamp S) []sim.Field {
	if d, ok := p.Clock.(Describer[S]); ok {
		return d.Describe(stamp)
	}
	return brief.Fields("timestamp", stamp)
}
