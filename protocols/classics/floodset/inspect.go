package floodset

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Badge shows the round, and then the decision.
func (p *process) Badge() (role, text string) {
	switch {
	case p.restarted:
		return "stopped", ""
	case p.decided():
		return "decided", fmt.Sprint(p.decision[0])
	case p.round == 0:
		return "waiting", ""
	}
	return "flooding", fmt.Sprint("round ", p.round)
}

// Inspect shows W, the round, and the nodes that were silent in the round that ended last.
func (p *process) Inspect() sim.State {
	round := fmt.Sprint(p.round, " of ", p.lastRound())
	s := sim.State{Fields: brief.Fields("W", brief.Vector(p.values()), "round", round, "not heard", brief.List(p.silent))}
	switch {
	case p.restarted:
		s.Summary = "lost W in the crash, and cannot rejoin"
	case p.decided():
		s.Summary = fmt.Sprintf("decided %d, the smallest value in W after round %d", p.decision[0], p.round)
	case p.silent != nil:
		s.Summary = fmt.Sprintf("started round %s without hearing from %s", round, brief.Names(p.silent))
	case p.round > 0:
		s.Summary = "started round " + round
	}
	return s
}
