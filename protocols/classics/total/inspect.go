package total

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the token holder and the messages that wait for it to order them.
func (l *Layer) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("token holder", tokenHolder, "unordered", l.undeliverable.Brief())}
	if len(l.undeliverable) > 0 {
		s.Summary = fmt.Sprintf("cannot deliver %v until its place in the order arrives from the token holder %v", l.undeliverable[0], tokenHolder)
	}
	return s
}
