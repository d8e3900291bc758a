package snapshot

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the live balance next to the recorded one, and the channels that are still being recorded.
func (p *Process) Inspect() sim.State {
	if p.Recorded == nil {
		return sim.State{Fields: brief.Fields("recorded", brief.None)}
	}
	s := sim.State{Fields: brief.Fields("balance now", fmt.Sprint("$", p.Balance), "in channels", fmt.Sprint("$", p.UnderWay()), "markers missing", brief.List(p.Open))}
	switch {
	case !p.Done():
		s.Summary = "recorded the balance, and must record each incoming channel until its marker arrives"
	case p.UnderWay() > 0:
		s.Summary = fmt.Sprintf("finished recording, with $%d in flight on incoming channels", p.UnderWay())
	default:
		s.Summary = "finished recording"
	}
	return s
}
