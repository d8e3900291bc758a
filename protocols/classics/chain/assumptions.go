package chain

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// assumptions returns the failure model. The master must never mistake a slow server for a failed one. A server that
// fails never rejoins, so one server must be left.
func (p Params) assumptions(master sim.NodeID) declare.Assumptions {
	servers := int(master)
	a := declare.Benign(declare.Restarts, declare.Reordering).WithMaxDelay(p.Beat / 2).WithMaxFaulty(servers - 1)
	a.DelayParam = "beat"
	a.StayUp = []sim.NodeID{master}
	return a
}
