package orset

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the tagged elements and the tombstones.
func (s Set) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("elements", brief.List(s.E), "tombstones", brief.List(s.T))}
}
