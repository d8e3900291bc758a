package dist

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"lightcone/sim"
)

// Dist is a probability distribution. Values are immutable and may be shared between worlds. Every method except
// Validate requires a valid distribution.
type Dist interface {
	// Sample returns a random value that depends only on r. The number of draws that it takes from r varies by
	// distribution.
	Sample(r *sim.Rand) float64
	// Moments returns the mean and the variance. A moment that diverges is +Inf.
	Moments() (mean, variance float64)
	// CDF returns the probability of a value of at most x, or NaN if x is NaN.
	CDF(x float64) float64
	// Quantile returns the smallest x with CDF(x) >= p, up to rounding. For p = 0 and p = 1 it returns the ends of the
	// support, which may be infinite. For p outside [0,1] it returns NaN.
	Quantile(p float64) float64
	// Validate reports every problem with the distribution's parameters.
	Validate() error
	// String returns the distribution in text form, without units. Parse(d.String(), Numbers) returns d again.
	String() string
}

// Mean returns the mean of d, or +Inf if it diverges.
func Mean(d Dist) float64 {
	mean, _ := d.Moments()
	return mean
}

// Var returns the variance of d, or +Inf if it diverges.
func Var(d Dist) float64 {
	_, variance := d.Moments()
	return variance
}

// Duration samples d, whose unit is nanoseconds. It rounds the sample to the nearest nanosecond and clamps it to the
// range of nonnegative Durations.
func Duration(d Dist, r *sim.Rand) time.Duration { return Rounded(d.Sample(r)) }

// Rounded converts a sample to a duration as [Duration] does. Calling it directly avoids allocating a distribution that
// is used for only one sample.
func Rounded(v float64) time.Duration {
	switch {
	case !(v > 0):
		return 0
	case v < 1<<61:
		return (time.Duration(v+v) + 1) >> 1 // rounds as math.Round does
	case v >= math.MaxInt64:
		return math.MaxInt64
	}
	return time.Duration(v)
}

// The allowed range of parameters. Within it, computing a finite moment or a sample does not overflow unless the result
// itself does.
const (
	largest  = 1e100
	smallest = 1e-100
)

// problem is a validation error in one parameter of a distribution.
type problem struct{ distribution, field, got, want string }

func (p *problem) Error() string {
	return fmt.Sprintf("dist: %s.%s is %s, want %s", p.distribution, p.field, p.got, p.want)
}

// problems collects the validation errors of a distribution.
type problems struct {
	distribution string
	all          []error
}

func (p *problems) add(field, got, want string) {
	p.all = append(p.all, &problem{p.distribution, field, got, want})
}

func (p *problems) err() error { return errors.Join(p.all...) }

// within checks that lo <= x <= hi.
func (p *problems) within(field string, x, lo, hi float64) {
	if !(x >= lo && x <= hi) {
		p.add(field, number(x), fmt.Sprintf("%s to %s", number(lo), number(hi)))
	}
}

// finite checks that the magnitude of x is at most largest.
func (p *problems) finite(field string, x float64) { p.within(field, x, -largest, largest) }

// positive checks that x is between smallest and largest.
func (p *problems) positive(field string, x float64) {
	switch {
	case !(x > 0):
		p.add(field, number(x), "more than 0")
	case x < smallest || x > largest:
		p.within(field, x, smallest, largest)
	}
}

// whole checks that x is an integer in [lo, hi].
func (p *problems) whole(field string, x, lo, hi float64) {
	if !(x >= lo && x <= hi) || x != math.Floor(x) {
		p.add(field, number(x), fmt.Sprintf("a whole number from %s to %s", number(lo), number(hi)))
	}
}

func number(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }

// isProbability reports whether p is in [0,1]. It is false for NaN.
func isProbability(p float64) bool { return p >= 0 && p <= 1 }
