package benor

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the step and the votes that have arrived for it.
func (p *Process) Inspect() sim.State {
	if p.Decision != nil {
		return sim.State{Fields: brief.Fields("last round", p.Round), Summary: fmt.Sprint("decided ", p.Decision[0])}
	}
	var votes []string
	for v, n := range p.heard[p.Step].of {
		if n > 0 {
			votes = append(votes, fmt.Sprint(n, "×", Vote{p.Step, v}))
		}
	}
	s := sim.State{Fields: brief.Fields("phase", brief.OrNone(p.Phase), "votes", brief.List(votes))}
	if p.tossed {
		s.Summary = fmt.Sprintf("tossed a coin for round %d and got %d", p.Round, p.X)
	}
	return s
}
