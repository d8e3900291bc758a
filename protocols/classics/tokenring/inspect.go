package tokenring

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the newest frame that the station has seen, and how often it has held the token.
func (p *Process) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("last frame", brief.OrNone(p.Last), "entries", p.Entries)}
	if p.Last.Purge && p.overdue != 0 { // only the monitor sets that timer
		s.Summary = "sent a purge around the ring, because the token did not return in time"
	}
	return s
}
