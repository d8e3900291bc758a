package vector

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describe implements traffic.Describer.
func (s *stamper) Describe(v Vector) []sim.Field {
	if len(v) == 0 { // before the first event
		v = make(Vector, len(s.clock.time))
	}
	return brief.Fields("vector", brief.Vector(v))
}
