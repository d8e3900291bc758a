package detector

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the heartbeat counts and the changes of opinion.
func (p *Process) Inspect() sim.State {
	c := p.counts
	if len(p.watched) == 0 {
		return sim.State{Fields: brief.Fields("heartbeats sent", c.Sent)}
	}
	s := sim.State{Fields: brief.Fields("heartbeats received", c.Received, "suspicions", c.Suspicions, "withdrawn", c.Corrections)}
	if suspected := p.Suspected(); suspected != nil {
		s.Summary = fmt.Sprintf("suspected %s, because no heartbeat arrived in time", brief.Names(suspected))
	}
	return s
}

// Inspect shows the probe of this period and the counts of earlier ones.
func (p *Swim) Inspect() sim.State {
	var target any = brief.None
	if p.waiting {
		target = p.target
	}
	s := sim.State{Fields: brief.Fields("probing", target, "periods", p.counts.Periods, "unanswered", p.counts.Unanswered)}
	var suspected []sim.NodeID
	for id, is := range p.suspect {
		if is {
			suspected = append(suspected, sim.NodeID(id))
		}
	}
	if suspected != nil {
		s.Summary = fmt.Sprintf("suspected %s, because a probe got no ack within the period", brief.Names(suspected))
	}
	return s
}
