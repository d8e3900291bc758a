package reliability

import "math"

// Law is the distribution of a time to failure or to repair. The distributions in models/dist implement it, and [Gonum]
// adapts those of gonum. Any consistent unit of time works.
type Law interface {
	// CDF returns the probability that the time is at most x.
	CDF(x float64) float64
	// Quantile returns the smallest x with CDF(x) >= p.
	Quantile(p float64) float64
	// Moments returns the mean and the variance, or +Inf if they diverge.
	Moments() (mean, variance float64)
}

// Optional methods of a Law. Without them, the values are derived from the CDF.
type (
	survivor interface{ Survival(x float64) float64 } // 1 - CDF, without cancellation
	dense    interface{ Prob(x float64) float64 }     // the density
	exceeder interface{ Excess(x float64) float64 }   // the integral of Survival from x on
)

// Survival returns R(x), the probability that the time exceeds x.
func Survival(l Law, x float64) float64 {
	if s, ok := l.(survivor); ok {
		return s.Survival(x)
	}
	return 1 - l.CDF(x)
}

// Mean returns the mean of the distribution.
func Mean(l Law) float64 {
	mean, _ := l.Moments()
	return mean
}

// CumulativeHazard returns H(x) = -log R(x).
func CumulativeHazard(l Law, x float64) float64 {
	if p := l.CDF(x); p < .5 {
		return -log1p(-p)
	}
	return -log(Survival(l, x))
}

// Hazard returns h(x) = f(x)/R(x), the failure rate at age x. It uses the density if l has one, and otherwise finite
// differences of H, accurate to about 1e-8.
func Hazard(l Law, x float64) float64 {
	if d, ok := l.(dense); ok {
		return d.Prob(x) / Survival(l, x)
	}
	slope := func(h float64) float64 { return (CumulativeHazard(l, x+h) - CumulativeHazard(l, x-h)) / (2 * h) }
	h := float64(2e-3 * x)
	return (float64(4*slope(h/2)) - slope(h)) / 3
}

// Conditional returns R(x | age), the probability of surviving x longer, given survival to age.
func Conditional(l Law, x, age float64) float64 { return Survival(l, age+x) / Survival(l, age) }

// ResidualLife returns the mean remaining lifetime, given survival to age.
func ResidualLife(l Law, age float64) float64 { return excess(l, age) / Survival(l, age) }

// excess integrates R from x on.
func excess(l Law, x float64) float64 {
	if e, ok := l.(exceeder); ok {
		return e.Excess(x)
	}
	return integrateFrom(func(y float64) float64 { return Survival(l, y) }, x, Mean(l))
}

// integrateFrom integrates f from a to infinity by the double exponential formula (Takahasi and Mori 1974). scale is
// the typical size of x. It is accurate to 1e-12 for smooth functions, but not for discontinuous ones.
func integrateFrom(f func(float64) float64, a, scale float64) float64 {
	const reach, finest = 4.3, 1. / 128
	last := math.NaN()
	for step := .25; ; step /= 2 {
		sum := 0.
		for i := -int(reach / step); i <= int(reach/step); i++ {
			u := float64(float64(i) * step)
			x := scale * exp(math.Pi/2*math.Sinh(u)) //det:ok shown, never drawn from
			if y := f(a + x); y != 0 {
				sum += float64(y * float64(x*math.Cosh(u))) //det:ok shown, never drawn from
			}
		}
		sum = float64(sum * float64(math.Pi/2*step))
		if math.Abs(sum-last) <= 1e-15*sum || step <= finest {
			return sum
		}
		last = sum
	}
}

// Gonum adapts a distribution from gonum's distuv.
func Gonum(d GonumLaw) Law { return gonumDistribution{d} }

// GonumLaw is implemented by the continuous distributions in gonum's distuv.
type GonumLaw interface {
	CDF(x float64) float64
	Survival(x float64) float64
	Prob(x float64) float64
	Quantile(p float64) float64
	Mean() float64
	Variance() float64
}

type gonumDistribution struct{ GonumLaw }

func (g gonumDistribution) Moments() (mean, variance float64) { return g.Mean(), g.Variance() }
