package goal

import "math"

// Judgment says whether a point meets a goal.
type Judgment string

// The judgments, as JSON has them.
const (
	Met       Judgment = "met"
	Undecided Judgment = "undecided"
	Missed    Judgment = "missed"
)

// Bound is a goal in the unit of its metric.
type Bound struct {
	Limit  float64
	Upper  bool // the metric must stay below the limit
	Strict bool // the limit itself misses the goal
	share  bool
}

// Judge compares an interval with the bound. The goal is met if the whole interval meets it, and missed if none of the
// interval does.
//
// An exact value is passed as both ends. An end that is not known is NaN or infinite, so a lower bound on the metric
// can meet only a minimum and miss only a maximum. A value without an interval decides nothing.
func (b Bound) Judge(low, high float64) Judgment {
	best, worst := high, low
	if b.Upper {
		best, worst = low, high
	}
	switch {
	case !math.IsNaN(worst) && b.allows(worst):
		return Met
	case !math.IsNaN(best) && !b.allows(best):
		return Missed
	}
	return Undecided
}

// Complement converts a bound on a share to the same bound on the rest, such as from unavailability to availability.
func (b Bound) Complement() Bound {
	return Bound{Limit: 1 - b.Limit, Upper: !b.Upper, Strict: b.Strict, share: true}
}

// rounding is the relative difference below which a value equals the limit. It covers a few floating-point operations.
const rounding = 1e-15

func (b Bound) allows(x float64) bool {
	if math.Abs(x-b.Limit) <= rounding*math.Abs(b.Limit) {
		return !b.Strict
	}
	return x < b.Limit == b.Upper
}

// Distance returns the factor by which a value misses the bound. It is at most 1 for a value that meets the bound, and
// infinite for NaN. For the minimum of a share it compares the complements, so 99.9% misses 99.99% by a factor of 10.
func (b Bound) Distance(value float64) float64 {
	got, allowed := value, b.Limit
	switch {
	case math.IsNaN(value):
		return math.Inf(1)
	case b.Upper:
	case b.share && b.Limit <= 1:
		got, allowed = 1-value, 1-b.Limit
	default:
		got, allowed = b.Limit, value
	}
	if got < 0 || allowed <= 0 { // there is no ratio, but the difference still orders the points
		return 1 + got - allowed
	}
	return got / allowed
}
