package vector

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describe implements traffic.Describer.
func (*stamper) Describe(v Vector) []sim.Field { return brief.Fields("vector", brief.Vector(v)) }
