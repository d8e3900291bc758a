package bully

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the coordinator, and the node that last halted this one.
func (p *Process) Inspect() sim.State {
	var coordinator, halted any = brief.None, brief.None
	if p.Normal() {
		coordinator = p.C
	}
	if p.S != "" && p.H != sim.Nobody {
		halted = p.H
	}
	s := sim.State{Fields: brief.Fields("coordinator", coordinator, "halted by", halted)}
	switch p.S {
	case Halting:
		s.Summary = "heard from no higher node in time, and halted the lower ones"
	case Coordinator:
		s.Summary = "became coordinator, because no higher node responded in time"
	}
	return s
}
