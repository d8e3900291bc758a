package fault

import (
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Scaled returns the model with the time between the faults of each [Mix] multiplied by up, and their durations by down.
// The kinds of fault, the budget and the time by which faults end stay the same. A hunt of a Go test calls it.
func (m Model) Scaled(up, down float64) sim.Fault {
	m.Laws = slices.Clone(m.Laws)
	for i, l := range m.Laws {
		if mix, ok := l.(Mix); ok {
			mix.Up = dist.Scaled{Of: mix.Up, By: up}
			mix.Down = dist.Scaled{Of: mix.Down, By: down}
			m.Laws[i] = mix
		}
	}
	return m
}
