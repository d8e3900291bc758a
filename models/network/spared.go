package network

import "lightcone/sim"

// Spared is a network in which only some messages have bad luck: those take the Rough network, all others the Calm one. Neither
// may keep anything from one message to the next.
type Spared struct {
	Calm, Rough sim.Network
	But         map[sim.MessageName]bool // these take the Rough one,
	Until       sim.Time                 // and so do all from this time on
	// Befalls, if not nil, is told of each message that fares otherwise than in the Calm network. It must not keep the copies.
	Befalls func(p *sim.Packet, copies []sim.Copy)
}

// Route asks one of the two networks.
func (n Spared) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	if p.Now < n.Until && !n.But[p.Name()] {
		return n.Calm.Route(dst, p, r)
	}
	if n.Befalls == nil {
		return n.Rough.Route(dst, p, r)
	}
	first, same := len(dst), *r
	calm := n.Calm.Route(nil, p, &same)
	dst = n.Rough.Route(dst, p, r)
	if c := dst[first:]; len(c) != 1 || len(calm) != 1 || c[0].Delay != calm[0].Delay || c[0].Cause != calm[0].Cause || c[0].Altered != nil {
		n.Befalls(p, c)
	}
	return dst
}
