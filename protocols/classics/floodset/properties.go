package floodset

import (
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// firstDecision checks agreement. It remembers the first decision, which still counts if its process crashes later.
type firstDecision struct {
	node  sim.NodeID // sim.Nobody until a process decides
	value int
}

func (first *firstDecision) Check(v sim.View) error {
	for id, p := range kit.Up[*process](v) {
		switch {
		case !p.decided():
		case first.node == sim.Nobody:
			first.node = id
			first.value = p.decision[0]
		case p.decision[0] != first.value:
			return fmt.Errorf("%v decided %d, but %v decided %d", id, p.decision[0], first.node, first.value)
		}
	}
	return nil
}

func decidedAnInput(v sim.View, p *process) error {
	if !p.decided() {
		return nil
	}
	for id := range sim.NodeID(v.Nodes()) {
		if p.input(id) == p.decision[0] {
			return nil
		}
	}
	return fmt.Errorf("decided %d, which was no process's input", p.decision[0])
}

// correctDecide returns the property that every process decides unless it crashes. A restart does not make it correct.
func correctDecide() sim.Property {
	return declare.Liveness{
		Unmet:   "never decided",
		Blocked: kit.Lacks(func(p *process) bool { return p.decided() || p.restarted }),
		Final:   func(sim.View) bool { return true },
	}.Property(termination)
}
