package network

import (
	"slices"

	"lightcone/sim"
)

// Only the world can keep a link in order across disks and faults, and it asks the outermost layer which links are FIFO.
// Every layer that may contain a FIFO must therefore pass the question on.

// OrdersLink reports whether Inner makes a link FIFO.
func (n *Asynchronous) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n *Bandwidth) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Corrupt) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Duplicate) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n *GilbertElliott) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Latency) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n LatencyMatrix) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Loss) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Reorder) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether Inner makes a link FIFO.
func (n Synchronous) OrdersLink(from, to sim.NodeID) bool {
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether a link is FIFO both before and after GST.
func (n PartiallySynchronous) OrdersLink(from, to sim.NodeID) bool {
	usesBefore := n.Before != nil && n.GST > 0
	if usesBefore && !sim.OrdersLink(n.Before, from, to) {
		return false
	}
	return sim.OrdersLink(n.Inner, from, to)
}

// OrdersLink reports whether a link is FIFO in every phase.
func (n Phases) OrdersLink(from, to sim.NodeID) bool {
	mayReorder := func(p Phase) bool { return !sim.OrdersLink(p.Network, from, to) }
	return len(n) > 0 && !slices.ContainsFunc(n, mayReorder)
}

// OrdersLink reports whether a link's own network makes it FIFO.
func (n *PerLink) OrdersLink(from, to sim.NodeID) bool {
	for _, l := range n.Links {
		if l.From == from && l.To == to {
			return sim.OrdersLink(l.Network, from, to)
		}
		if from == sim.Nobody && sim.OrdersLink(l.Network, from, to) {
			return true
		}
	}
	return sim.OrdersLink(n.Default, from, to)
}
