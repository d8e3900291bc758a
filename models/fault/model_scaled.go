package fault

import (
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Scaled returns the model with other rates, so that a Go test's random search for bugs can vary them. In each [Mix], it
// multiplies the mean time between faults by up, and their mean duration by down.
//
// Only exponential distributions change. They already allow any time, so the model could have generated each of the
// result's plans by itself.
func (m Model) Scaled(up, down float64) sim.Fault {
	m.Laws = slices.Clone(m.Laws)
	for i, l := range m.Laws {
		if mix, ok := l.(Mix); ok {
			mix.Up = scaledIfExponential(mix.Up, up)
			mix.Down = scaledIfExponential(mix.Down, down)
			m.Laws[i] = mix
		}
	}
	return m
}

// scaledIfExponential multiplies the mean of an exponential distribution by factor, and returns any other distribution
// unchanged.
func scaledIfExponential(d dist.Dist, factor float64) dist.Dist {
	if e, ok := d.(dist.Exponential); ok {
		return dist.Exponential{Mean: float64(e.Mean * factor)}
	}
	return d
}
