package checkpoint

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the saved work and the work that remains.
func (p *Process) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("saved", brief.Time(p.Saved), "remaining", brief.Time(p.Work-p.Saved))}
	if p.doing == restarting {
		s.Summary = "crashed and must redo any work since the last checkpoint"
	}
	return s
}
