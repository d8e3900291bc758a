package renewal

import (
	"math"

	"lightcone/models/dist"
)

// hazard is the cumulative hazard H(t) = -ln P(X > t) of a distribution. A clock of age a fires within the next x with
// probability 1 - e^-(H(a+x) - H(a)).
type hazard interface {
	at(t float64) float64
	inverse(h float64) float64 // the smallest t with at(t) >= h
}

// hazardOf returns the cumulative hazard of a distribution of times. It returns nil for a distribution without a
// density, whose clock cannot be accelerated by a factor.
func hazardOf(d dist.Dist) hazard {
	switch d := d.(type) {
	case dist.Exponential:
		return constant{d.Mean}
	case dist.Weibull:
		return power{d.Scale, d.Shape}
	}
	if smooth(d) {
		return general{d}
	}
	return nil
}

// smooth reports whether a distribution has a density.
func smooth(d dist.Dist) bool {
	switch d := d.(type) {
	case dist.Exponential, dist.Weibull, dist.Gamma, dist.Erlang, dist.LogNormal, dist.Normal, dist.Pareto, dist.Uniform:
		return true
	case dist.Shifted:
		return smooth(d.Of)
	case dist.Scaled:
		return smooth(d.Of)
	case dist.Truncated:
		return smooth(d.Of)
	case dist.Mixture:
		for _, p := range d.Parts {
			if !smooth(p.Of) {
				return false
			}
		}
		return true
	}
	return false
}

// constant is the hazard of the exponential distribution.
type constant struct{ mean float64 }

func (c constant) at(t float64) float64      { return t / c.mean }
func (c constant) inverse(h float64) float64 { return float64(h * c.mean) }

// power is the hazard of the Weibull distribution.
type power struct{ scale, shape float64 }

func (p power) at(t float64) float64 { return dist.Pow(t/p.scale, p.shape) }
func (p power) inverse(h float64) float64 {
	return float64(p.scale * dist.Pow(h, 1/p.shape))
}

// general computes the hazard from a distribution's CDF. The CDF is rounded at 1e-16, so a hazard of 20 has only 7
// significant digits.
type general struct{ dist.Dist }

func (g general) at(t float64) float64      { return -dist.Log1p(-g.CDF(t)) }
func (g general) inverse(h float64) float64 { return g.Quantile(math.Min(1, -dist.Expm1(-h))) }
