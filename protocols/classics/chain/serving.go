package chain

import (
	"slices"

	"lightcone/sim"
)

// servesAt reports whether an update that arrived at a server now would pass down the chain to a tail that can respond.
// It follows each server's own idea of the chain, since the master's announcements can be late or lost.
func servesAt(v sim.View, id sim.NodeID) bool {
	s, ok := v.Process(id).(*Server)
	if !ok || s.Chain == nil || s.Chain[0] != id {
		return false
	}
	for next := s.neighbour(+1); next != sim.Nobody; next = s.neighbour(+1) {
		if !v.Works(next) || !v.Delivers(s.ID, next) {
			return false
		}
		successor, ok := v.Process(next).(*Server)
		if !ok || !slices.Contains(successor.Chain, s.ID) {
			return false
		}
		s = successor
	}
	return v.Accessible(s.ID, int(s.master)+1)
}
