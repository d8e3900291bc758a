package crdt

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the payload, and the number of updates that the replica knows from each node.
func (r *Replica) Inspect() sim.State {
	var s sim.State
	if p, ok := r.Payload.(sim.Inspector); ok {
		s = p.Inspect()
	} else {
		s.Fields = brief.Fields("state", brief.Text(r.Payload.Inside()))
	}
	known := make([]int, len(r.History))
	for i, updates := range r.History {
		known[i] = len(updates)
	}
	s.Fields = append(s.Fields, brief.Fields("updates seen", brief.Vector(known))...)
	return s
}
