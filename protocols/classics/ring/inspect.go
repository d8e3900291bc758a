package ring

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the process's number, the highest that it has forwarded, and the winner's.
func (p *Process) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("own ID", brief.OrNone(p.Number), "highest seen", brief.OrNone(p.Highest), "leader's ID", brief.OrNone(p.Leader))}
	if p.Leader != 0 && p.Leader == p.Number {
		s.Summary = fmt.Sprintf("won the election with ID %d", p.Number)
	}
	return s
}
