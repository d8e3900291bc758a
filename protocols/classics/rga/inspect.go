package rga

import (
	"strings"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the first letters with their timestamps, and the clock.
func (a Array) Inspect() sim.State {
	a.Letters = a.Letters[:min(len(a.Letters), 5)]
	return sim.State{Fields: brief.Fields("letters", brief.List(strings.Fields(a.Inside())), "clock", a.Clock)}
}
