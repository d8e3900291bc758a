package dist

import (
	"math"

	"lightcone/sim"
)

// Exponential is the memoryless distribution of the time to the next event of a Poisson process. Its density is
// e^(-x/Mean)/Mean for x >= 0, and its rate is 1/Mean.
type Exponential struct{ Mean float64 }

// Sample returns a random value.
func (e Exponential) Sample(r *sim.Rand) float64 { return float64(e.Mean * standardExponential(r)) }

// Moments returns the mean and the variance.
func (e Exponential) Moments() (mean, variance float64) { return e.Mean, float64(e.Mean * e.Mean) }

// CDF returns the probability of a value of at most x.
func (e Exponential) CDF(x float64) float64 {
	if x <= 0 {
		return 0
	}
	return -Expm1(-x / e.Mean)
}

// Quantile returns the x with CDF(x) = p.
func (e Exponential) Quantile(p float64) float64 {
	if !isProbability(p) {
		return math.NaN()
	}
	return float64(-Log1p(-p) * e.Mean)
}

// Validate checks that Mean is positive.
func (e Exponential) Validate() error {
	p := problems{distribution: "Exponential"}
	p.positive("Mean", e.Mean)
	return p.err()
}

func (e Exponential) String() string { return Format(e, Numbers) }

// Weibull is the distribution of Scale * E^(1/Shape), where E is exponential with mean 1. It models times to failure
// whose hazard rate decreases (Shape < 1, infant mortality), is constant (Shape = 1, exponential) or increases (Shape >
// 1, wear-out).
type Weibull struct {
	Scale float64
	Shape float64 // 0.05 to 1000
}

// Sample returns a random value.
func (w Weibull) Sample(r *sim.Rand) float64 {
	return float64(w.Scale * Exp(Log(standardExponential(r))/w.Shape))
}

// Moments returns the mean and the variance.
func (w Weibull) Moments() (mean, variance float64) {
	g1, g2 := Exp(Lgamma(1+1/w.Shape)), Exp(Lgamma(1+2/w.Shape))
	return float64(w.Scale * g1), float64(float64(w.Scale*w.Scale) * (g2 - float64(g1*g1)))
}

// CDF returns the probability of a value of at most x.
func (w Weibull) CDF(x float64) float64 {
	if x <= 0 {
		return 0
	}
	return -Expm1(-Pow(x/w.Scale, w.Shape))
}

// Quantile returns the x with CDF(x) = p.
func (w Weibull) Quantile(p float64) float64 {
	if !isProbability(p) {
		return math.NaN()
	}
	return float64(w.Scale * Pow(-Log1p(-p), 1/w.Shape))
}

// Validate checks that Scale is positive and Shape is from 0.05 to 1000.
func (w Weibull) Validate() error {
	p := problems{distribution: "Weibull"}
	p.positive("Scale", w.Scale)
	p.within("Shape", w.Shape, 0.05, 1000)
	return p.err()
}

func (w Weibull) String() string { return Format(w, Numbers) }

// Pareto is a distribution with a power-law tail: P(X > x) = (Min/x)^Alpha for x >= Min. Its mean is infinite for Alpha
// <= 1, and its variance is infinite for Alpha <= 2.
type Pareto struct {
	Min   float64
	Alpha float64 // 0.1 to 1e6
}

// Sample returns a random value.
func (p Pareto) Sample(r *sim.Rand) float64 {
	return float64(p.Min * Exp(standardExponential(r)/p.Alpha))
}

// Moments returns the mean and the variance.
func (p Pareto) Moments() (mean, variance float64) {
	mean, variance = math.Inf(1), math.Inf(1)
	a := p.Alpha
	if a > 1 {
		mean = float64(p.Min * (a / (a - 1)))
	}
	if a > 2 {
		variance = float64(float64(p.Min*p.Min)*a) / float64((a-1)*(a-1)) / (a - 2)
	}
	return mean, variance
}

// CDF returns the probability of a value of at most x.
func (p Pareto) CDF(x float64) float64 {
	if x <= p.Min {
		return 0
	}
	return -Expm1(float64(-p.Alpha * Log(x/p.Min)))
}

// Quantile returns the x with CDF(x) = p.
func (p Pareto) Quantile(prob float64) float64 {
	if !isProbability(prob) {
		return math.NaN()
	}
	return float64(p.Min * Exp(-Log1p(-prob)/p.Alpha))
}

// Validate checks that Min is positive and Alpha is from 0.1 to 1e6.
func (p Pareto) Validate() error {
	all := problems{distribution: "Pareto"}
	all.positive("Min", p.Min)
	all.within("Alpha", p.Alpha, 0.1, 1e6)
	return all.err()
}

func (p Pareto) String() string { return Format(p, Numbers) }
