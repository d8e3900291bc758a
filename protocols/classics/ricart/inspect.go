package ricart

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the paper's variables.
func (p *Process) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("highest number", p.HighestSequenceNumber, "replies missing", p.OutstandingReplyCount, "deferred", brief.List(p.ReplyDeferred))}
	if p.Inside() && len(p.ReplyDeferred) > 0 {
		s.Summary = "entered the critical section, and deferred replying to " + brief.Names(p.ReplyDeferred)
	}
	return s
}
