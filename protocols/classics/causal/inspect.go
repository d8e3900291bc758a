package causal

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the vector time and the messages that wait for a causal predecessor.
func (l *Layer) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("VT", brief.Vector(l.vt), "delayed", l.delayed.Brief())}
	if len(l.delayed) == 0 {
		return s
	}
	m := l.delayed[0]
	for k, t := range m.Body.(Stamped).VT {
		if from := sim.NodeID(k); from != m.Sender && t > l.vt[k] {
			missing := m.ID
			missing.Sender, missing.Seq = from, l.vt[k]+1
			s.Summary = fmt.Sprintf("cannot deliver %v before %v, which happened before it", m.ID, missing)
			break
		}
	}
	return s
}
