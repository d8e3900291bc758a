package reliability

import "math"

// Result holds the steady-state metrics of a system. Frequency, MUT and MDT are NaN if a component that affects the
// system has no MTTF and MTTR.
type Result struct {
	Availability   float64
	Unavailability float64 // computed directly, without the cancellation in 1 - Availability
	Frequency      float64 // failures per hour
	MUT, MDT       float64 // mean up and down time in hours; infinite if the system never fails or never recovers
}

// Evaluate computes the diagram's steady-state metrics, which are exact except for rounding. All terms are positive, so
// even a tiny unavailability is accurate to a few ulps per level of the decision diagram. It returns an error if the
// diagram is invalid (see Validate) or too large.
func (d *Diagram) Evaluate() (Result, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return Result{}, err
	}
	return c.evaluate(), nil
}

func (c *decisions) evaluate() Result {
	down, up := c.probabilities()
	r := Result{Availability: up[c.root], Unavailability: down[c.root]}
	switch {
	case c.monotone:
		r.Frequency = c.frequency(c.birnbaum(down, up))
	case c.timeless():
		r.Frequency = math.NaN()
	default:
		r.Frequency = c.frequency(c.critical(down, up))
	}
	r.MUT, r.MDT = times(r.Availability, r.Unavailability, r.Frequency)
	return r
}

// times returns the mean up and down times.
func times(up, down, frequency float64) (mut, mdt float64) {
	switch {
	case frequency > 0:
		return up / frequency, down / frequency
	case frequency == 0 && down == 0:
		return math.Inf(1), 0
	case frequency == 0 && up == 0:
		return 0, math.Inf(1)
	}
	return math.NaN(), math.NaN()
}

// probabilities returns, for each BDD node, the probabilities that it evaluates to down and to up.
func (c *decisions) probabilities() (down, up []float64) {
	down, up = make([]float64, len(c.nodes)), make([]float64, len(c.nodes))
	down[isDown], up[isUp] = 1, 1
	ps, qs := c.variables()
	for i := 2; i < len(c.nodes); i++ {
		n := c.nodes[i]
		p, q := ps[n.level], qs[n.level]
		down[i] = float64(q*down[n.down]) + float64(p*down[n.up])
		up[i] = float64(q*up[n.down]) + float64(p*up[n.up])
	}
	return down, up
}

// birnbaum returns, for each component, the probability that it is critical: the system is up if the component is up,
// and down if the component is down.
func (c *decisions) birnbaum(down, up []float64) []float64 {
	if !c.monotone {
		falls, _ := c.turns(down, up)
		return falls
	}
	reach := make([]float64, len(c.nodes)) // probability of reaching each node
	reach[c.root] = 1
	b := make([]float64, len(c.parts))
	p, q := c.variables()
	g := gap{c.bdd, p, q, down, up, map[[2]int32]float64{}, 0}
	for i := len(c.nodes) - 1; i >= 2; i-- {
		if reach[i] == 0 {
			continue
		}
		n := c.nodes[i]
		reach[n.down] += float64(q[n.level] * reach[i])
		reach[n.up] += float64(p[n.level] * reach[i])
		b[c.part[n.level]] += float64(reach[i] * g.between(n.down, n.up))
	}
	for _, pool := range c.pools {
		_, decides, _ := c.others(pool)
		each := float64(b[pool.members[0]] * decides)
		for _, member := range pool.members {
			b[member] = each
		}
	}
	return b
}

// gap computes the probability that one BDD evaluates to down while a second, which the first implies, evaluates to up.
type gap struct {
	*bdd
	p, q     []float64
	down, up []float64
	memo     map[[2]int32]float64
	work     int
}

// between returns the probability that a is down and b is up. It subtracts their probabilities if that loses little
// precision, and otherwise recurses to avoid cancellation.
func (g *gap) between(a, b int32) float64 {
	const limit = 1. / 64 // lose at most 6 bits
	if d := g.down[a] - g.down[b]; d >= limit*g.down[a] {
		return d
	}
	if d := g.up[b] - g.up[a]; d >= limit*g.up[b] {
		return d
	}
	if a == b {
		return 0
	}
	key := [2]int32{a, b}
	if v, ok := g.memo[key]; ok {
		return v
	}
	g.work++
	if g.work > stepsPerNode*len(g.nodes)+maxBlocks {
		return max(g.down[a]-g.down[b], 0)
	}
	top := min(g.nodes[a].level, g.nodes[b].level)
	v := float64(g.q[top]*g.between(g.below(a, top, false), g.below(b, top, false))) +
		float64(g.p[top]*g.between(g.below(a, top, true), g.below(b, top, true)))
	g.memo[key] = v
	return v
}

// frequency returns system failures per hour. It sums each component's failure frequency times the probability that the
// component is critical (Birnbaum 1969, Schneeweiss 1981).
func (c *decisions) frequency(birnbaum []float64) float64 {
	sum := 0.
	for i, p := range c.parts {
		if birnbaum[i] > 0 {
			sum += float64(birnbaum[i] * p.Frequency())
		}
	}
	return sum
}
