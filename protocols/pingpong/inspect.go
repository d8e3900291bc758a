package pingpong

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the pings sent, and how many of them were retries.
func (p *Process) Inspect() sim.State {
	if p.Asked == 0 {
		return sim.State{Fields: brief.Fields("pings sent", brief.None)}
	}
	return sim.State{Fields: brief.Fields("pings sent", p.Asked, "retries", p.Asked-min(p.Round+1, p.Rounds))}
}
