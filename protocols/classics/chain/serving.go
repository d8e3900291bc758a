package chain

import (
	"slices"

	"lightcone/sim"
)

// servesAt reports whether an update that a client sent to a server now would pass down the chain to a tail that can
// respond. That server is the head. If clients can only send to the head, it is the tail, which refers them there.
func servesAt(v sim.View, id sim.NodeID) bool {
	s, ok := v.Process(id).(*Server)
	if !ok || len(s.Chain) == 0 {
		return false
	}
	head := s.Chain[0]
	tail, ok := tailFrom(v, head)
	servers := int(s.master) + 1
	if !ok || !v.Accessible(tail, servers) {
		return false
	}
	entry := sim.Nobody
	if v.Nodes() == servers {
		entry = head
	}
	for client := sim.NodeID(servers); int(client) < v.Nodes() && entry != head; client++ {
		switch {
		case !v.Linked(client, tail):
		case v.Linked(client, head):
			entry = head
		case v.Delivers(client, head) && v.CanRespond(head):
			entry = tail
		}
	}
	return id == entry
}

// tailFrom returns the tail that an update would reach from a head. It follows each server's own idea of the chain, since
// the master's announcements can be late or lost.
func tailFrom(v sim.View, head sim.NodeID) (tail sim.NodeID, ok bool) {
	s, ok := v.Process(head).(*Server)
	if !ok || s.Chain == nil || s.Chain[0] != head {
		return sim.Nobody, false
	}
	for next := s.neighbour(+1); next != sim.Nobody; next = s.neighbour(+1) {
		if !v.Works(next) || !v.Delivers(s.ID, next) {
			return sim.Nobody, false
		}
		successor, ok := v.Process(next).(*Server)
		if !ok || !slices.Contains(successor.Chain, s.ID) {
			return sim.Nobody, false
		}
		s = successor
	}
	return s.ID, true
}
