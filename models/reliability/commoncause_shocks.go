package reliability

import (
	"fmt"
	"math"
	"slices"
)

// Lifetime returns the mean time to system failure without repair, in hours. All components start up and have
// exponential lifetimes with their MTTF, as do the units of standby groups. The result has about 12 correct digits. It returns an error if a relevant
// component has no MTTF or the system is too large.
func (d *Diagram) Lifetime() (float64, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return 0, err
	}
	if err := c.timed("Lifetime"); err != nil {
		return 0, err
	}
	return c.lifetime(), nil
}

// lifetime integrates the reliability.
func (c *decisions) lifetime() float64 {
	shortest := math.Inf(1)
	for _, p := range c.parts {
		if p.MTTF > 0 {
			shortest = min(shortest, p.MTTF)
		}
	}
	if math.IsInf(shortest, 1) {
		if c.up() == 1 {
			return shortest
		}
		return 0
	}
	p, q := c.p, c.q
	defer func() { c.p, c.q = p, q }()
	c.p, c.q = c.survival(math.Inf(1))
	if c.up() > 0 {
		return math.Inf(1)
	}
	reliability := func(t float64) float64 {
		c.p, c.q = c.survival(t)
		return c.up()
	}
	return integrateFrom(reliability, 0, shortest)
}

// up returns the probability that the system is up.
func (c *decisions) up() float64 {
	_, up := c.probabilities()
	return up[c.root]
}

// timed returns an error if the system depends on a component that has no MTTF or MTTR, unless that component is always
// up or always down.
func (c *decisions) timed(what string) error {
	if err := c.wantMonotone(what); err != nil {
		return err
	}
	defer func(p, q []float64, pools []pool) { c.p, c.q, c.pools = p, q, pools }(c.p, c.q, c.pools)
	c.pools = nil // a binomial sum could underflow, and hide the dependence on a component
	c.p, c.q = slices.Clone(c.p), slices.Clone(c.q)
	for level, part := range c.part {
		if c.parts[part].MTTF > 0 {
			c.p[level], c.q[level] = .5, .5 // it can be either up or down
		}
	}
	down, up := c.probabilities()
	for i, b := range c.birnbaum(down, up) {
		if p := c.parts[i]; b > 0 && p.MTTF == 0 && p.Q > 0 && p.Q < 1 {
			return fmt.Errorf("reliability: %s: component %q has no mean times, want MTTF, and MTTR if it is repaired", what, p.Name)
		}
	}
	return nil
}

// survival returns each component's probabilities of being up and down at time t without repair, indexed by BDD level.
func (c *decisions) survival(t float64) (p, q []float64) {
	p, q = make([]float64, len(c.part)), make([]float64, len(c.part))
	for level, part := range c.part {
		p[level], q[level] = 1-c.parts[part].Q, c.parts[part].Q
		if c.repeatsLevel(level) {
			p[level], q[level] = p[level-1], q[level-1]
		} else if l := c.parts[part].life(); l != nil {
			now := c.standbyAt(l, t)
			p[level], q[level] = now.up, now.down
		} else if mttf := c.parts[part].MTTF; mttf > 0 {
			p[level], q[level] = exp(-t/mttf), -expm1(-t/mttf)
		}
	}
	return p, q
}
