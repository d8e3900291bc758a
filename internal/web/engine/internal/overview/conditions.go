package overview

import (
	"cmp"
	"math"
	"time"

	"lightcone/experiments/scenario"
)

// Conditions holds the positions of the page's network switch and of its sliders for drift and loss.
type Conditions struct {
	Model string  // the timing model; "" if the network has none
	Drift float64 // the largest rate error of a clock, as a fraction
	Loss  float64 // the share of messages that are lost

	Bound time.Duration // the bound that a timing model gets, so that the usual delays stay as they are
}

// ConditionsOf returns the conditions of a scenario, in whichever form it gives them.
func ConditionsOf(s *scenario.Scenario) (c Conditions) {
	if s.Network.Timing != nil {
		c.Model = s.Network.Timing.Model
	}
	c.Bound = roundedUp(cmp.Or(s.MessageDelay(), time.Millisecond)) // the engine's default delay
	if s.Network.Loss != nil {
		c.Loss = float64(*s.Network.Loss)
	}
	if drift := s.Clocks.Drift; drift != nil && drift.Dist != nil {
		const tail = 1e-4 // a normal distribution has no largest value
		slowest := drift.Dist.Quantile(tail)
		fastest := drift.Dist.Quantile(1 - tail)
		c.Drift = max(math.Abs(slowest), math.Abs(fastest)) / 1e6
	}
	return c
}

// roundedUp rounds to two significant digits.
func roundedUp(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return (d + unit - 1) / unit * unit
}
