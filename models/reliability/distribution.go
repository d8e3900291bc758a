package reliability

import "math"

// Law is the distribution of a time to failure or to repair. The distributions in models/dist implement it.
// Any consistent unit of time works.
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
	survivor interface{ Survival(x float64) float64 }   // 1 - CDF, without cancellation
	dense    interface{ Prob(x float64) float64 }       // the density
	exceeder interface{ Excess(x float64) float64 }     // the integral of Survival from x on
	tailed   interface{ tailHazard(x float64) float64 } // -log R(x), where R(x) is below smallestSurvival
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

// smallestSurvival is the probability below which R(x) is about to underflow, so that ratios must come from H(x).
const smallestSurvival = 1e-290

// CumulativeHazard returns H(x) = -log R(x).
func CumulativeHazard(l Law, x float64) float64 {
	if p := l.CDF(x); p < .5 {
		return -log1p(-p)
	}
	r := Survival(l, x)
	if t, ok := l.(tailed); ok && r < smallestSurvival && !math.IsInf(x, 1) {
		return t.tailHazard(x)
	}
	return -log(r)
}

// Hazard returns h(x) = f(x)/R(x), the failure rate at age x. It uses the density if l has one, and otherwise finite
// differences of H, accurate to about 1e-8. It is +Inf at an age that nothing survives.
func Hazard(l Law, x float64) float64 {
	if d, ok := l.(dense); ok && Survival(l, x) >= smallestSurvival {
		return d.Prob(x) / Survival(l, x)
	}
	if x == 0 {
		return hazardOfNew(l)
	}
	h := float64(2e-3 * x)
	if math.IsInf(CumulativeHazard(l, x+h), 1) {
		return math.Inf(1)
	}
	slope := func(h float64) float64 { return (CumulativeHazard(l, x+h) - CumulativeHazard(l, x-h)) / (2 * h) }
	return (float64(4*slope(h/2)) - slope(h)) / 3
}

// hazardOfNew returns the limit of H(x)/x at 0.
func hazardOfNew(l Law) float64 {
	h := float64(1e-30 * l.Quantile(.5))
	near, nearer := CumulativeHazard(l, h)/h, CumulativeHazard(l, h/2)/(h/2)
	if h == 0 || nearer > float64(near*(1+1e-6)) {
		return math.Inf(1)
	}
	return nearer
}

// Conditional returns R(x | age), the probability of surviving x longer, given survival to age. It is 0 at an age that
// nothing survives.
func Conditional(l Law, x, age float64) float64 {
	if later := Survival(l, age+x); later >= smallestSurvival {
		return later / Survival(l, age)
	}
	before := CumulativeHazard(l, age)
	if math.IsInf(before, 1) {
		return 0
	}
	return exp(before - CumulativeHazard(l, age+x))
}

// ResidualLife returns the mean remaining lifetime, given survival to age. It is 0 at an age that nothing survives.
func ResidualLife(l Law, age float64) float64 {
	const tail = 1e-200 // the integral of R underflows before R does
	if r := Survival(l, age); r >= tail {
		return excess(l, age) / r
	}
	// This far out the hazard changes slowly, so its reciprocal needs only a first correction.
	mean := func(x float64) float64 { return 1 / Hazard(l, x) }
	growth := (mean(float64(1.01*age)) - mean(float64(.99*age))) / float64(.02*age)
	return mean(age) / (1 - growth)
}

// excess integrates R from x on.
func excess(l Law, x float64) float64 {
	if e, ok := l.(exceeder); ok {
		return e.Excess(x)
	}
	return integrateFrom(func(y float64) float64 { return Survival(l, y) }, x, Mean(l))
}
