package termination

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the remaining jobs and the token.
func (p *Process) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("jobs", p.Todo, "token", brief.OrNone(p.Token))}
	switch {
	case p.Announced && (p.Bug == "no-counts" || p.Bug == "no-colours"):
		s.Summary = "announced termination when the token came back"
	case p.Announced:
		s.Summary = "announced termination, because the token came back white with a count of 0"
	case p.Token != nil:
		s.Summary = "cannot pass the token on while active"
	case p.Repeated:
		s.Summary = "sent another probe, because the last one was black or its count was not 0"
	}
	return s
}
