package reliability

import (
	"fmt"
	"math"
)

// FirstFailure is the mean time to a system's first failure.
type FirstFailure struct {
	Hours float64 // infinite for a system that never fails
	Exact bool    // computed from the full Markov chain or without repair; otherwise an approximation for short repairs
	// Low and High are bounds on the true mean, in hours. Both equal Hours if that is exact. High may be infinite.
	Low, High float64
}

// FirstFailure returns the mean time to the first system failure, with repair, starting with all components up. This
// differs from the mean up time, which starts at the end of an outage, when some components may still be down. Times
// are exponential, and each component has its own repair crew. It returns an error if a relevant component has no mean
// times, or if the diagram is invalid or too large.
func (d *Diagram) FirstFailure() (FirstFailure, error) {
	s, err := d.Solve()
	if err != nil {
		return FirstFailure{}, err
	}
	return s.FirstFailure()
}

// FirstFailure is like [Diagram.FirstFailure].
func (s *Solution) FirstFailure() (FirstFailure, error) {
	const limit = 1 << 16 // maximum number of nodes; each is evaluated at several thousand time points
	d, c := s.d, s.c
	if err := c.timed("FirstFailure"); err != nil {
		return FirstFailure{}, err
	}
	if !c.repairs() {
		return exactFirst(c.lifetime()), nil
	}
	if hours, ok := d.chainFirst(); ok {
		return exactFirst(hours), nil
	}
	if len(c.nodes) > limit {
		return FirstFailure{}, fmt.Errorf("reliability: FirstFailure: %w", sizeError{len(d.parts), limit})
	}
	hours := c.first()
	if hours == 0 || math.IsInf(hours, 1) { // the system is down from the start, or never
		return FirstFailure{Hours: hours, Low: hours, High: hours}, nil
	}
	low, high := c.firstBounds(hours)
	return FirstFailure{Hours: min(max(hours, low), high), Low: low, High: high}, nil
}

func exactFirst(hours float64) FirstFailure {
	return FirstFailure{Hours: hours, Exact: true, Low: hours, High: hours}
}

// chainFirst returns the mean time to the first failure of a small system.
func (d *Diagram) chainFirst() (float64, bool) {
	chain, failed, ok := d.untilFailed()
	if !ok {
		return 0, false
	}
	a, err := chain.Absorption(chain.At(0), failed)
	return a.Mean, err == nil
}

// first approximates the mean time to the first failure by integrating the survival probability exp(-h) over time,
// until the system reaches its steady state. h is the integral of the failure frequency divided by the availability, as
// in Mission.Failed.
func (c *decisions) first() float64 {
	const (
		settled = 40     // time to reach the steady state, in relaxation times of the slowest repaired component
		over    = 1e-12  // survival probability at which to stop
		limit   = 10_000 // maximum number of integration intervals
	)
	p, q := c.p, c.q
	defer func() { c.p, c.q = p, q }()
	shortest, steady := c.firstPartFailure(), 0.
	for _, x := range c.parts {
		if x.MTTF > 0 {
			relaxation := 1 / (1/x.MTTF + 1/x.MTTR)
			if x.MTTR > 0 {
				shortest = min(shortest, relaxation)
			}
			steady = max(steady, float64(settled*relaxation))
		}
		g, _ := x.Standby()
		for _, unit := range g.Units { // a spare that is rarely reached may last far longer than the group's mean
			steady = max(steady, float64(settled*unit.MTTF))
		}
	}
	if math.IsInf(shortest, 1) {
		shortest, steady = 0, 0
	}
	hazard := func(t float64) float64 {
		_, up, frequency := c.moment(t)
		if up == 0 {
			return math.Inf(1)
		}
		return frequency / up
	}
	down, alive, _ := c.moment(0)
	if alive == 0 || down == 1 {
		return 0
	}
	sum, from, partial := 0., 0., gaussPartials()
	for piece := shortest / 4; from < steady && alive > over && piece > 0; piece = float64(piece * 1.25) {
		half := piece / 2
		var rates [len(gaussNodes)]float64
		for i, x := range gaussNodes {
			rates[i] = hazard(from + float64(half*(1+x)))
		}
		whole := 0.
		for i := range gaussNodes {
			before := 0. // the integral of the hazard from the start of the piece to node i
			for j, r := range rates {
				before += float64(half * partial[i][j] * r)
			}
			sum += float64(half * gaussWeights[i] * alive * exp(-before))
			whole += float64(half * gaussWeights[i] * rates[i])
		}
		alive = float64(alive * exp(-whole))
		from += piece
	}
	if alive <= over {
		return sum
	}
	return sum + alive/hazard(max(from, steady))
}

// gaussNodes and gaussWeights define the 5-point Gauss-Legendre rule on [-1, 1].
var (
	gaussNodes   = [...]float64{0, .5384693101056831, -.5384693101056831, .9061798459386640, -.9061798459386640}
	gaussWeights = [...]float64{.5688888888888889, .4786286704993665, .4786286704993665, .2369268850561891, .2369268850561891}
)

// gaussPartials returns the quadrature weights for the integral from -1 to each node. They are integrals of the
// Lagrange basis polynomials.
func gaussPartials() (w [len(gaussNodes)][len(gaussNodes)]float64) {
	for i, to := range gaussNodes {
		half := (to + 1) / 2
		for k, x := range gaussNodes {
			at := float64(half*(1+x)) - 1
			for j, node := range gaussNodes {
				value := 1.
				for other, y := range gaussNodes {
					if other != j {
						value = float64(value * ((at - y) / (node - y)))
					}
				}
				w[i][j] += float64(half * gaussWeights[k] * value)
			}
		}
	}
	return w
}
