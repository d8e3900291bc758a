package chain

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// assumptions returns the failure model. The master must never mistake a slow server for a failed one.
func (p Params) assumptions(master sim.NodeID) declare.Assumptions {
	a := declare.Benign(declare.Restarts, declare.Reordering).WithMaxDelay(p.Beat / 2)
	a.DelayParam = "beat"
	a.StayUp = []sim.NodeID{master}
	return a
}
