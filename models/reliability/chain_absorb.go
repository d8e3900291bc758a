package reliability

import "fmt"

// Absorption describes how a chain first enters a set of states.
type Absorption struct {
	Mean        float64   // mean time until the chain enters the set, in hours
	Probability []float64 // probability of entering at each state; 0 for states outside the set
}

// Absorption computes how the chain first enters a set of states from the distribution start. If into is nil, the set
// is the absorbing states. It returns an error if the chain might never enter the set. The computation uses no
// subtraction, so both results have a small relative error.
func (c *Chain) Absorption(start []float64, into func(state int) bool) (Absorption, error) {
	if err := c.checkStart(start); err != nil {
		return Absorption{}, err
	}
	target, err := c.targets(start, into)
	if err != nil {
		return Absorption{}, err
	}
	open := c.stopped(target)
	gone, earned := make([]bool, len(target)), make([]float64, len(target))
	reached := open.reached(start)
	for s := range gone {
		gone[s], earned[s] = reached[s] && !target[s], 1
	}
	e, err := open.only(reached).eliminate(gone, earned)
	if err != nil {
		return Absorption{}, err
	}
	return Absorption{Mean: e.mean(start, gone), Probability: e.entries(start, target)}, nil
}

// mean returns the mean time spent in the eliminated states. For such a state s, total(s) m(s) = weight(s) + sum
// rate(s,j) m(j).
func (e *elimination) mean(start []float64, gone []bool) float64 {
	m, sum := make([]float64, len(start)), 0.
	for i := len(e.order) - 1; i >= 0; i-- {
		s := e.order[i]
		m[s] = e.weight[s]
		for _, r := range e.out[s] {
			if gone[r.to] && r.per > 0 { // a mean may have overflowed, and 0 times infinity is NaN
				m[s] += float64(r.per * m[r.to])
			}
		}
		m[s] /= e.total[s]
		if start[s] > 0 {
			sum += float64(start[s] * m[s])
		}
	}
	return sum
}

// entries returns the probability of entering the set at each target state. It propagates the initial probabilities
// through the eliminated states in elimination order. Each state divides its probability, in proportion to its rates,
// among the targets and the states eliminated later.
func (e *elimination) entries(start []float64, target []bool) []float64 {
	p := append([]float64(nil), start...)
	for _, s := range e.order {
		for _, r := range e.out[s] {
			p[r.to] += float64(p[s] * (r.per / e.total[s]))
		}
	}
	for s := range p {
		if !target[s] {
			p[s] = 0
		}
	}
	return p
}

// targets returns, for each state, whether it is in the target set that into selects. It returns an error if the chain
// might never reach that set from start.
func (c *Chain) targets(start []float64, into func(state int) bool) ([]bool, error) {
	target := make([]bool, len(c.out))
	for s := range target {
		target[s] = into == nil && len(c.out[s]) == 0 || into != nil && into(s)
	}
	reaches := c.reaches(target)
	for s, r := range c.stopped(target).reached(start) {
		if r && !reaches[s] {
			return nil, fmt.Errorf("reliability: Chain: from %s no state of the set is reached, want one", c.StateName(s))
		}
	}
	return target, nil
}

// stopped returns a copy of the chain in which the targets are absorbing.
func (c *Chain) stopped(target []bool) *Chain {
	w := &Chain{names: c.names, out: append([][]rate(nil), c.out...)}
	for s, t := range target {
		if t {
			w.out[s] = nil
		}
	}
	return w
}

// only returns a copy of the chain in which only the kept states have outgoing transitions.
func (c *Chain) only(kept []bool) *Chain {
	w := &Chain{names: c.names, out: make([][]rate, len(c.out))}
	for s, k := range kept {
		if k {
			w.out[s] = c.out[s]
		}
	}
	return w
}

// reached returns the states reachable from start.
func (c *Chain) reached(start []float64) []bool {
	found := make([]bool, len(start))
	var queue []int
	meet := func(s int) {
		if !found[s] {
			found[s] = true
			queue = append(queue, s)
		}
	}
	for s, p := range start {
		if p > 0 {
			meet(s)
		}
	}
	for len(queue) > 0 {
		s := queue[len(queue)-1]
		queue = queue[:len(queue)-1]
		for _, r := range c.out[s] {
			meet(r.to)
		}
	}
	return found
}
