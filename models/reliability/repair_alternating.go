package reliability

import (
	"errors"
)

// Alternating is a single component that is up at time 0, and fails and is repaired at constant rates.
type Alternating struct{ MTTF, MTTR float64 }

// Validate reports all invalid fields.
func (a Alternating) Validate() error {
	return errors.Join(positive("Alternating", "MTTF", a.MTTF), positive("Alternating", "MTTR", a.MTTR))
}

// Unavailability returns the long-run fraction of time down.
func (a Alternating) Unavailability() float64 { return a.MTTR / (a.MTTF + a.MTTR) }

// relaxation returns the rate of convergence to the steady state.
func (a Alternating) relaxation() float64 { return 1/a.MTTF + 1/a.MTTR }

// Point returns the probability of being down at time t.
func (a Alternating) Point(t float64) float64 {
	return float64(a.Unavailability() * -expm1(float64(-a.relaxation()*t)))
}

// Interval returns the expected fraction of the time from 0 to t that is spent down.
func (a Alternating) Interval(t float64) float64 {
	x := float64(a.relaxation() * t)
	if x > .1 {
		return float64(a.Unavailability() * (1 + expm1(-x)/x))
	}
	sum, term := 0., x/2 // 1 - (1 - exp(-x))/x = x/2! - x^2/3! + ...
	for k := 3.; sum+term != sum; k++ {
		sum += term
		term = -term * x / k
	}
	return float64(a.Unavailability() * sum)
}
