package consensus

import "lightcone/sim"

// nodeAt returns the Node that runs on a node: its process, or the lower layer of that.
func nodeAt(v sim.View, id sim.NodeID) (Node, bool) {
	p := v.Process(id)
	if n, ok := p.(Node); ok {
		return n, true
	}
	if layered, ok := p.(sim.Layered); ok {
		n, ok := layered.LowerLayer().(Node)
		return n, ok
	}
	return nil, false
}
