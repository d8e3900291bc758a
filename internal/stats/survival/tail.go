package survival

import (
	"math"
	"slices"
)

const (
	// enoughLonger is how many intervals must end beyond the longest open one for the curve to show its tail.
	enoughLonger = 5

	// fewestEqual is the number of intervals of one length that show that the length does not vary.
	fewestEqual = 5

	// heaviestTail is the smallest Pareto index that is assumed for an unseen tail. With it, an open interval goes on for
	// twice its age on average, which a lognormal distribution with sigma 2 stays below.
	heaviestTail = 1.5

	// An unseen tail extends the confidence interval upward. It turns the estimate into a lower bound if it could add
	// more than minorTail of the mean, and also more than maxTailErrors standard errors.
	minorTail     = 0.1
	maxTailErrors = 8

	// stuckFactor is how many times longer than all that ended an open interval may be, and still be one of their kind.
	stuckFactor = 10
)

// longestOpen returns the length of the longest open interval, and the number of intervals that ended at a greater
// length. The length is 0 if none is open.
func (c *Curve) longestOpen() (seconds, longer float64) {
	for _, o := range slices.Backward(c.observations) {
		if o.open {
			return o.seconds, longer
		}
		longer += o.count
	}
	return 0, longer
}

// unseenTail returns how much the intervals that outlast the runs could add to the restricted mean. It continues the
// curve with the power law that fits its last doubling of time, which overstates any lighter tail.
func (c *Curve) unseenTail() float64 {
	age, longer := c.longestOpen()
	if age == 0 || longer >= enoughLonger {
		return 0
	}
	if constant := len(c.steps) == 1 && c.ended >= fewestEqual; constant && age <= c.steps[0].seconds {
		return 0 // the run ended just as the interval was due to
	}
	left := c.at(age)
	index := max(heaviestTail, math.Log2(c.at(age/2)/left))
	return max(0, left*age/(index-1)-c.area(age))
}

// stuck reports whether an open interval is so much longer than all others that it may never end.
func (c *Curve) stuck() bool {
	if len(c.steps) == 0 {
		return true
	}
	age, _ := c.longestOpen()
	return age > stuckFactor*c.steps[len(c.steps)-1].seconds
}
