package clocks

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describe implements traffic.Describer.
func (*fourClocks) Describe(s Stamp) []sim.Field {
	return brief.Fields("Lamport time", s.Lamport.Time, "vector", s.Vector.Brief(), "hybrid time", s.HLC.Brief(), "wall time", brief.Time(s.Wall))
}
