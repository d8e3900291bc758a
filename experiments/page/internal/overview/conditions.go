package overview

import (
	"math"

	"lightcone/experiments/scenario"
)

// Conditions holds the positions of the page's network switch and of its sliders for drift and loss.
type Conditions struct {
	Model string  // the timing model; "" if the network has none
	Drift float64 // the largest rate error of a clock, as a fraction
	Loss  float64 // the share of messages that are lost

	HasSites bool // round trips between sites give the delays, so a timing model must keep them
	HasDrops bool // the network drops some listed messages
}

// ConditionsOf returns the conditions of a scenario, in whichever form it gives them.
func ConditionsOf(s *scenario.Scenario) (c Conditions) {
	if s.Network.Timing != nil {
		c.Model = s.Network.Timing.Model
	}
	c.HasSites = s.Network.Matrix != ""
	c.HasDrops = s.Network.Drop != nil && len(*s.Network.Drop) > 0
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
