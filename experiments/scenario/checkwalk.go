package scenario

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/clock"
	"lightcone/models/dist"
)

// maxWalkSteps is the number of steps after which a clock.RandomWalk keeps its rate.
const maxWalkSteps = 1 << 20

// walk refuses the settings that a clock.RandomWalk would silently alter.
func (c *checker) walk() {
	w := c.Clocks.Walk
	if w == nil || w.Every <= 0 || w.Step.Dist == nil || c.isInvalid("$.clocks") || c.isOld() {
		return
	}
	if drift := largestDrift(c.Clocks.Drift); drift > clock.FromPPM(float64(w.Max)) {
		c.bad("$.clocks.walk.max", "", fmt.Sprintf("at least %v, or a smaller clocks.drift: the walk starts at that drift", drift))
	}
	if isDistortedByRounding(w.Step.Dist) {
		c.bad("$.clocks.walk.step", "", "larger steps, with a longer clocks.walk.every: each step is rounded to a multiple of 0.001ppm")
	}
	if shortest := time.Duration(c.Duration) / maxWalkSteps; time.Duration(w.Every) < shortest {
		suggested := shortest.Truncate(time.Millisecond) + time.Millisecond
		c.bad("$.clocks.walk.every", "", fmt.Sprintf("a longer time, such as %v, or a shorter duration: a walk has at most %d steps", suggested, maxWalkSteps))
	}
}

// largestDrift returns the largest initial drift in either direction. It ignores the far tails of an unbounded
// distribution, since no maximum could contain those.
func largestDrift(drift *document.DriftLaw) clock.PPB {
	if drift == nil {
		return 0
	}
	values := drift.ByNode()
	if values == nil && drift.Dist != nil {
		const tail = 0.001
		values = []float64{drift.Dist.Quantile(0), drift.Dist.Quantile(1)}
		if math.IsInf(values[0], 0) {
			values[0] = drift.Dist.Quantile(tail)
		}
		if math.IsInf(values[1], 0) {
			values[1] = drift.Dist.Quantile(1 - tail)
		}
	}
	var largest clock.PPB
	for _, ppm := range values {
		largest = max(largest, clock.FromPPM(math.Abs(ppm)))
	}
	return largest
}

// clocksDiverge reports whether the wall clocks run at different rates, and nothing corrects them.
func (s *Scenario) clocksDiverge() bool {
	c := s.Clocks
	if c.Sync != nil || c.Walk == nil && c.Drift == nil {
		return false
	}
	if c.Walk != nil {
		return true
	}
	if rates := c.Drift.ByNode(); rates != nil {
		return slices.Min(rates) < slices.Max(rates)
	}
	return c.Drift.Dist.Quantile(0) < c.Drift.Dist.Quantile(1)
}

// isDistortedByRounding reports whether rounding to whole ppb changes the mean size of a step by more than 5 %.
func isDistortedByRounding(step dist.Dist) bool {
	const quantiles = 200
	const tolerance = 0.05
	var size, change float64 // in ppb
	for i := range quantiles {
		ppm := step.Quantile((float64(i) + 0.5) / quantiles)
		ppb := math.Abs(float64(ppm * float64(clock.PPM)))
		size += ppb
		change += math.Round(ppb) - ppb
	}
	return math.Abs(change) > tolerance*size
}
