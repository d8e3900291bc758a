package clocks

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Describe implements traffic.Describer.
func (*fourClocks) Describe(s Stamp) []sim.Field {
	return brief.Fields("Lamport time", s.Lamport.Time, "vector", brief.Vector(s.Vector), "hybrid time", s.HLC.Brief(), "wall time", brief.Time(s.Wall))
}
