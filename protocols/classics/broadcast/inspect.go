package broadcast

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the counts of messages, followed by the state of the top layer if that is a sim.Inspector.
func (p *Process) Inspect() sim.State {
	var s sim.State
	if layer, ok := p.Layer.(sim.Inspector); ok {
		s = layer.Inspect()
	}
	s.Fields = append(brief.Fields("sent", p.Sent, "deliveries", len(p.Delivered)), s.Fields...)
	return s
}

// Brief lists the first messages in the bag by the names that the application gave them.
func (b Bag) Brief() string {
	var names []string
	for _, m := range b[:min(len(b), 5)] {
		names = append(names, m.String())
	}
	return brief.List(names)
}
