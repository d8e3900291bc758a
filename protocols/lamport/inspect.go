package lamport

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describe implements traffic.Describer.
func (*stamper) Describe(s Stamp) []sim.Field { return brief.Fields("Lamport time", s.Time) }

// Inspect shows the clock and the request queue, and says which condition of rule 5 a waiting process lacks.
func (p *Mutex) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("Lamport time", p.clock.Now(), "queue", brief.List(p.queue))}
	switch {
	case p.State != Waiting || len(p.queue) == 0:
	case p.queue[0] != p.mine:
		s.Summary = fmt.Sprintf("must wait for %v, whose request has an earlier timestamp", p.queue[0].Node)
	default:
		var silent []sim.NodeID
		for id, t := range p.heard {
			if peer := sim.NodeID(id); peer != p.mine.Node && !p.mine.Before(Stamp{t, peer}) {
				silent = append(silent, peer)
			}
		}
		s.Summary = "cannot enter without a later message from " + brief.Names(silent)
	}
	return s
}
