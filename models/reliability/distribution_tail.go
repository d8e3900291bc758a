package reliability

import (
	"math"
	"slices"
)

// This file gives H(x) = -log R(x) at ages at which R(x) underflows.

func (e Exponential) tailHazard(x float64) float64 { return x / e.MTTF }
func (w Weibull) tailHazard(x float64) float64     { return w.hazard(x) }
func (p Pareto) tailHazard(x float64) float64      { return float64(p.Shape * log(x/p.Least)) }
func (l Lomax) tailHazard(x float64) float64       { return float64(l.Shape * log1p(x/l.Scale)) }

// tailHazard uses the first terms of the series for the normal tail (Abramowitz and Stegun, 26.2.12).
func (l LogNormal) tailHazard(x float64) float64 {
	z := l.z(x)
	square := float64(z * z)
	return float64(square/2) + log(float64(z*math.Sqrt(2*math.Pi))) - log1p((3/square-1)/square)
}

// tailHazard uses the series for the incomplete gamma function (Abramowitz and Stegun, 6.5.32).
func (g Gamma) tailHazard(x float64) float64 {
	sum, term := 1., 1.
	for k := 1.; math.Abs(term) > 1e-16; k++ {
		term = float64(term*(g.Shape-k)) / (x / g.Scale)
		sum += term
	}
	return -g.logProb(x) - log(float64(g.Scale*sum))
}

func (f First) tailHazard(x float64) float64 {
	sum := 0.
	for _, l := range f.Laws {
		sum += CumulativeHazard(l, x)
	}
	return sum
}

func (m Mixture) tailHazard(x float64) float64 {
	hazards := make([]float64, len(m.Laws))
	for i, l := range m.Laws {
		hazards[i] = CumulativeHazard(l, x) - log(m.Weights[i])
	}
	least := slices.Min(hazards)
	if math.IsInf(least, 1) {
		return least
	}
	sum := 0.
	for _, h := range hazards {
		sum += exp(least - h)
	}
	return least - log(sum)
}
