package pbft

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// assumptions returns the failure model. Two quorums of n-f replicas share n-2f, of which one must be honest.
// Replicas do not retransmit, so
// liveness needs reliable links.
func (p Params) assumptions(nodes int) declare.Assumptions {
	a := declare.Assumptions{Excludes: declare.Restarts | declare.Loss}
	for client := p.Replicas; client < nodes; client++ {
		a.StayUp = append(a.StayUp, sim.NodeID(client))
	}
	return a.WithMaxFaulty(max(min(p.F, p.Replicas-2*p.F-1), 0))
}
