package pingpong

import (
	"fmt"

	"lightcone/sim"
)

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	c := *p
	return &c
}

// Badge shows the round.
func (p *Process) Badge() (role, text string) {
	if p.Asked == 0 {
		return "", ""
	}
	return "asking", fmt.Sprintf("round %d of %d", p.Round, p.Rounds)
}

// Properties returns an invariant, that no round ends without a Ping, and a liveness property, that all rounds
// eventually finish.
func Properties() []sim.Property {
	return []sim.Property{
		{Name: "every round was asked for", Mode: sim.Always, Check: asked},
		{Name: "all rounds are played", Mode: sim.Eventually, Check: finished, EachNode: nodeFinished},
	}
}

func asked(v sim.View) error {
	if p, ok := v.Process(0).(*Process); ok && p.Round > p.Asked {
		return fmt.Errorf("%d rounds finished after only %d pings", p.Round, p.Asked)
	}
	return nil
}

func finished(v sim.View) error {
	p, ok := v.Process(0).(*Process)
	switch {
	case !ok, v.Excused(0):
		return sim.ErrHoldsForNow // n0 is down, or stays faulty
	case p.Round < p.Rounds:
		return fmt.Errorf("n0 finished %d of %d rounds", p.Round, p.Rounds)
	}
	return nil
}

// nodeFinished is finished for one node. Only n0 counts rounds.
func nodeFinished(v sim.View, id sim.NodeID) error {
	if id != 0 {
		return nil
	}
	return finished(v)
}
