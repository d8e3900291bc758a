package threephase

import (
	"lightcone/protocols/classics/commit"
	"lightcone/sim"
)

// Inspect shows the coordinator and the votes, and says why the site decided or what it waits for.
func (p *Process) Inspect() sim.State {
	s := p.history.Explain(p.State)
	switch {
	case p.State.Decided():
	case p.asked == StateReq:
		s.Summary = "took over as coordinator because no decision arrived, and asked the other sites for their states"
	case p.asked == PreCommit:
		s.Summary = "sent a precommit, knowing that every site voted yes"
	case p.State != commit.Uncertain || p.asked == commit.VoteReq:
	case p.ticks == 0: // only a restarted site takes no turn
		s.Summary = "restarted undecided and cannot decide alone: blocked until a site sends the decision or all sites have restarted"
	default:
		s.Summary = "voted yes and must wait for a decision, or for a turn as coordinator"
	}
	return s
}
