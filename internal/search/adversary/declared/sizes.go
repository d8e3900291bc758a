package declared

import (
	"cmp"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Sizes returns the numbers of servers at which a store is known to work, the usual one first. See declare.Protocol.Sizes.
func Sizes(store declare.Protocol) []int {
	if len(store.Sizes) > 0 {
		return store.Sizes
	}
	accepts := func(nodes int) bool {
		if store.MaxNodes > 0 && nodes > store.MaxNodes {
			return false
		}
		_, err := store.Build(store.Params(), nodes)
		return err == nil
	}
	usual := cmp.Or(store.Starter.Nodes(), 3)
	// A Build that accepts any number is no evidence that the servers can cope with it, since they may have a constant quorum.
	hasChosen := accepts(usual+2) && (!accepts(usual+1) || !accepts(usual+3))
	if hasChosen {
		return []int{usual, usual + 2}
	}
	return []int{usual}
}

// Helpers returns the servers of an instance that hold no data.
func Helpers(in *declare.Instance) (ids []sim.NodeID) {
	for _, h := range in.Helpers {
		ids = append(ids, sim.NodeID(h.Node))
	}
	return ids
}
