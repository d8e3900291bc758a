package fault

import (
	"iter"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// oneOf wraps a generator of one node's crashes, and moves each crash to a random one of some nodes (Spec.OneOf).
type oneOf struct {
	Law
	nodes []sim.NodeID
}

// Outages yields the outages of the wrapped generator, each on a node of its own choice.
func (l oneOf) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		r := w.Rand(allNodes, forTargets)
		for o := range l.Law.Outages(w) {
			target := l.nodes[r.IntN(len(l.nodes))]
			o.Action = actions.Renumbered(o.Action, func(sim.NodeID) sim.NodeID { return target })
			if !yield(o) {
				return
			}
		}
	}
}

// label returns the wrapped generator's name, which keys its random streams.
func (l oneOf) label() string { return labelOf(l.Law) }
