package gossip

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows how the rumor reached the node, and how often the node has passed it on.
func (p *Process) Inspect() sim.State {
	if !p.Knows() {
		return sim.State{Fields: brief.Fields("rumor", "not heard")}
	}
	s := sim.State{Fields: brief.Fields("rumor", "source", "sent", p.told)}
	if p.state&isSource == 0 {
		s.Fields = brief.Fields("heard from", p.teller, "hops", p.hops, "sent", p.told)
	}
	if !p.Interested() {
		s.Summary = "stopped spreading the rumor"
	}
	return s
}
