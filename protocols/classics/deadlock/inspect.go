package deadlock

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the incoming edges of the wait-for graph, and whether the process has sent probes of its own.
func (p *Process) Inspect() sim.State {
	probes := brief.None
	if p.Probed && len(p.WaitsFor) > 0 {
		probes = "sent"
	}
	s := sim.State{Fields: brief.Fields("owes replies to", brief.List(p.Owes), "own probes", probes)}
	switch {
	case p.Deadlocked && p.Bug == "twice-is-a-cycle":
		s.Summary = "declared a deadlock after seeing a probe again"
	case p.Deadlocked:
		s.Summary = "declared a deadlock, because a probe came back to its initiator"
	}
	return s
}
