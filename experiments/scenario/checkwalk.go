package scenario

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/clock"
)

// walk refuses the settings that a clock.RandomWalk would silently alter.
func (c *checker) walk() {
	w := c.Clocks.Walk
	if w == nil || w.Every <= 0 || w.Step.Dist == nil || c.isInvalid("$.clocks") || c.isOld() {
		return
	}
	if drift := largestDrift(c.Clocks.Drift); drift > clock.FromPPM(float64(w.Max)) {
		c.bad("$.clocks.walk.max", "", fmt.Sprintf("at least %v, or a smaller clocks.drift: the walk starts at that drift", drift))
	}
	if w.Max == 0 {
		c.bad("$.clocks.walk.max", "", "more than 0ppm, or no walk")
	}
	if shortest := time.Duration(c.Duration) / clock.MaxWalkSteps; time.Duration(w.Every) < shortest {
		suggested := shortest.Truncate(time.Millisecond) + time.Millisecond
		c.bad("$.clocks.walk.every", "", fmt.Sprintf("a longer time, such as %v, or a shorter duration: a walk has at most %d steps", suggested, clock.MaxWalkSteps))
	}
}

// slew checks the key clocks.sync.slew, which may be absent.
func (c *checker) slew(slew *document.DriftLaw) {
	const path = "$.clocks.sync.slew"
	const fastest = 100_000 // ppm
	if slew == nil || slew.Dist == nil {
		return
	}
	rates := slew.ByNode()
	c.coversNodes(path, rates)
	isRandom := rates == nil && slew.Dist.Quantile(0) != slew.Dist.Quantile(1)
	if rates == nil {
		rates = []float64{slew.Dist.Quantile(0)}
	}
	if isRandom || slices.Min(rates) < 0 || slices.Max(rates) > fastest {
		c.bad(path, "", fmt.Sprintf("a rate from 0ppm to %dppm, such as 500ppm, or a list with one for each node", fastest))
	}
}

// largestDrift returns the largest initial drift in either direction.
func largestDrift(drift *document.DriftLaw) clock.PPB {
	if drift == nil {
		return 0
	}
	if values := drift.ByNode(); values != nil {
		return clock.FromPPM(max(slices.Max(values), -slices.Min(values)))
	}
	return clock.LargestDrift(drift.Dist)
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
