package counter

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the increments and the decrements, by replica.
func (c Counter) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("P", brief.Vector(c.P), "N", brief.Vector(c.N))}
}
