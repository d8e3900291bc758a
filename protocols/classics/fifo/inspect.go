package fifo

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the next sequence number expected from each sender, and the messages that are held back.
func (l *Layer) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("next", brief.Vector(l.next), "held back", l.msgBag.Brief())}
	if len(l.msgBag) > 0 {
		if m := l.msgBag[0]; m.Seq > l.next[m.Sender] {
			missing := m.ID
			missing.Seq = l.next[m.Sender]
			s.Summary = fmt.Sprintf("cannot deliver %v before %v, which %v sent earlier", m.ID, missing, m.Sender)
		}
	}
	return s
}
