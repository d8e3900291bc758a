package hardware

import (
	"slices"

	"lightcone/models/network"
	"lightcone/sim"
)

// TypedDuplicate is a network.Duplicate that duplicates only some types of messages.
type TypedDuplicate struct {
	network.Duplicate          // its Inner must not be nil
	Types             []string // see sim.MessageType
}

// Route implements sim.Network.
func (n TypedDuplicate) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if p.Message == nil || !slices.Contains(n.Types, sim.MessageType(p.Message)) {
		return n.Inner.Route(dst, p, r)
	}
	return n.Duplicate.Route(dst, p, r)
}

// CloneNetwork implements sim.NetworkCloner.
func (n TypedDuplicate) CloneNetwork() sim.Network {
	n.Duplicate = n.Duplicate.CloneNetwork().(network.Duplicate)
	return n
}
