package generals

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the round and the orders that a lieutenant has received.
func (p *Process) Inspect() sim.State {
	if p.id == commander {
		algorithm := "OM"
		if p.cfg.Signed {
			algorithm = "SM"
		}
		s := sim.State{Fields: brief.Fields("algorithm", fmt.Sprintf("%s(%d)", algorithm, p.cfg.M))}
		if p.Obeyed {
			s.Summary = "gave the order to " + p.Obeys.String()
		}
		return s
	}
	s := sim.State{Fields: brief.Fields("rounds done", fmt.Sprint(p.round, " of ", p.cfg.M+1))}
	if p.Obeyed {
		s.Summary = "decided to " + p.Obeys.String()
	}
	if p.cfg.Signed {
		var orders []Order
		for o, seen := range p.seen {
			if seen {
				orders = append(orders, Order(o))
			}
		}
		s.Fields = append(s.Fields, brief.Fields("signed orders", brief.List(orders))...)
		if p.Obeyed {
			s.Summary += [...]string{", because no valid order arrived", ", the only signed order that arrived", ", because the commander had signed both orders"}[len(orders)]
		}
		return s
	}
	if p.Obeyed && p.cfg.M > 0 {
		if attack, votes := p.tally([]sim.NodeID{commander}); 2*attack == votes {
			s.Summary += ", the default, because the vote was tied"
		}
	}
	var direct any = brief.None
	if o, ok := p.heard[keyOf([]sim.NodeID{commander})]; ok {
		direct = o
	}
	s.Fields = append(s.Fields, brief.Fields("from commander", direct)...)
	if p.cfg.M > 0 {
		var relayed [2][]sim.NodeID
		for id := range p.others([]sim.NodeID{commander}) {
			if o, ok := p.heard[keyOf([]sim.NodeID{commander, id})]; ok {
				relayed[o] = append(relayed[o], id)
			}
		}
		s.Fields = append(s.Fields, brief.Fields("relayed attack", brief.List(relayed[Attack]), "relayed retreat", brief.List(relayed[Retreat]))...)
	}
	return s
}
