package reliability

import "math"

// firstBounds returns bounds on the mean time to the first failure of a monotone system. The estimate, in hours, only
// chooses a time at which to look; the bounds hold even if it is wrong.
func (c *decisions) firstBounds(estimate float64) (low, high float64) {
	p, q := c.p, c.q
	defer func() { c.p, c.q = p, q }()

	// An up time starts with some components down, and a system without repair has fewer components up at all times.
	// Neither lasts longer on average than a system that starts with all components up and is repaired.
	low = c.lifetime()
	if upTime := c.evaluate().MUT; upTime > low { // it may be NaN
		low = upTime
	}
	// The mean is at least t times the probability of lasting until t. This helps if only some components are repaired.
	half := Mission{Hours: estimate / 2}
	c.integrate(&half)
	low = max(low, float64(half.Hours*(1-half.FailedHigh)))

	// Whatever its state, the system is down t hours later with at least the probability that it has when it starts with
	// all components up. On average, it therefore takes at most 1/down periods of t hours to find the system down.
	// That does not hold for a standby group, which may last longer once a risky switchover has succeeded.
	high = c.firstCeiling()
	for t := c.firstPartFailure() / 4; t < high && !c.hasStandby(); t = float64(t * 1.5) {
		down, _, _ := c.moment(t)
		high = min(high, t/down)
	}
	return low, max(low, high) // bounds that coincide may cross by a rounding error
}

// firstCeiling returns an upper bound on the mean time to the first failure, which is tight if repairs are short.
//
// It treats components that are never repaired as perfect, which can only delay the failure. The remaining chain is
// reversible. Let π be its steady state, and h(y) the probability of getting from state y to all components up without a
// system failure. The mean time is then Σ π(y) h(y) / Σ π(y) h(y) r(y), where r(y) is the rate of system failures in y.
// The numerator is at most the availability. In the denominator, h(y) is at least the probability that all pending
// repairs end before any other component fails, and that is at least a product with a factor for each repair.
func (c *decisions) firstCeiling() float64 {
	c.p, c.q = c.point(0)
	var repaired []int // BDD levels
	for level, part := range c.part {
		if x := c.parts[part]; x.MTTF > 0 && !x.Unrepaired() {
			repaired = append(repaired, level)
			c.p[level] = x.MTTF / (x.MTTF + x.MTTR)
			c.q[level] = x.Q
		}
	}
	availability := c.up()

	// The factors turn π into another product distribution, times a scale.
	quiet := c.firstPartFailure()
	scale := 1.
	for _, level := range repaired {
		endsFirst := quiet / (quiet + c.parts[c.part[level]].MTTR)
		down := float64(c.q[level] * endsFirst)
		total := c.p[level] + down
		c.p[level] /= total
		c.q[level] = down / total
		scale = float64(scale * total)
	}
	critical := c.birnbaum(c.probabilities())
	rate := 0.
	for _, level := range repaired {
		part := c.part[level]
		rate += float64(critical[part]*c.p[level]) / c.parts[part].MTTF
	}
	if rate == 0 {
		return math.Inf(1)
	}
	return availability / float64(scale*rate)
}

// firstPartFailure returns the mean time until some component fails, if all are up. For a standby group, it counts the
// highest rate at which its units can fail.
func (c *decisions) firstPartFailure() float64 {
	rate := 0.
	for _, p := range c.parts {
		if l := p.life(); l != nil {
			rate += l.fastest
		} else if p.MTTF > 0 {
			rate += 1 / p.MTTF
		}
	}
	return 1 / rate
}
