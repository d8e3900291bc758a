package reliability

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Steady returns the steady-state probability of each state. It returns an error if the chain has more than one closed
// class, because the result would then depend on the start. Transient states have probability 0. The others have a
// relative error of about 1e-14.
func (c *Chain) Steady() ([]float64, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	closed := c.closed()
	if len(closed) > 1 {
		return nil, fmt.Errorf("reliability: Chain: it ends in %s or in %s, want a single closed set of states", c.list(closed[0]), c.list(closed[1]))
	}
	class := closed[0]
	for _, reference := range []int{class[0], class[len(class)-1]} {
		// The rates into a very unlikely state underflow, which leaves NaN.
		if p, err := c.steadyFrom(reference, class); err != nil || !slices.ContainsFunc(p, math.IsNaN) {
			return p, err
		}
	}
	return nil, errors.New("reliability: Chain: its rates differ too much to compute the steady state in floating point")
}

// steadyFrom returns the steady state of a closed class, by eliminating all its states but one.
func (c *Chain) steadyFrom(reference int, class []int) ([]float64, error) {
	inner := make([]bool, len(c.out))
	for _, s := range class {
		inner[s] = s != reference
	}
	e, err := c.within(class).eliminate(inner, nil)
	if err != nil {
		return nil, err
	}
	p := make([]float64, len(c.out))
	p[reference] = 1
	sum := 1.
	for i := len(e.order) - 1; i >= 0; i-- {
		s := e.order[i]
		flow := 0.
		for _, r := range e.in[s] {
			flow += float64(p[r.to] * r.per)
		}
		p[s] = flow / e.total[s]
		sum += p[s]
		if sum > 1e100 { // the reference is so unlikely that the others would overflow
			for other := range p {
				p[other] /= sum
			}
			sum = 1
		}
	}
	for s := range p {
		p[s] /= sum
	}
	return p, nil
}

// within returns a copy of the chain with only the transitions of one closed class.
func (c *Chain) within(class []int) *Chain {
	w := &Chain{names: c.names, out: make([][]rate, len(c.out))}
	for _, s := range class {
		w.out[s] = c.out[s]
	}
	return w
}

// list names some states for an error message.
func (c *Chain) list(states []int) string {
	const limit = 4
	names := make([]string, 0, limit)
	for i, s := range states {
		if i == limit {
			names = append(names, fmt.Sprintf("%d more", len(states)-limit))
			break
		}
		names = append(names, c.StateName(s))
	}
	return "{" + strings.Join(names, " ") + "}"
}

// Frequency returns how often per hour the chain leaves a set of states, given the distribution p. In the steady state
// it enters the set equally often.
func (c *Chain) Frequency(p []float64, in func(state int) bool) float64 {
	sum := 0.
	c.Rates(func(from, to int, per float64) {
		if in(from) && !in(to) {
			sum += float64(p[from] * per)
		}
	})
	return sum
}

// Evaluate returns the steady-state metrics of a system that is up in the states for which works is true.
func (c *Chain) Evaluate(works func(state int) bool) (Result, error) {
	p, err := c.Steady()
	if err != nil {
		return Result{}, err
	}
	up, down := 0., 0.
	for s, q := range p {
		if works(s) {
			up += q
		} else {
			down += q
		}
	}
	f := c.Frequency(p, works)
	mut, mdt := times(up, down, f)
	return Result{Availability: up, Unavailability: down, Frequency: f, MUT: mut, MDT: mdt}, nil
}
