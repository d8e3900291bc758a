package reliability

import "slices"

// Importance holds the importance measures of one component. Measures relative to the system's unavailability are NaN
// if that is 0.
type Importance struct {
	Part int // index into Diagram.Parts
	// Birnbaum is the probability that the component is critical: the system works if the component works, and fails if
	// the component fails. It is the derivative of the system's unavailability with respect to the component's. In a
	// non-monotone diagram, Birnbaum and Criticality are negative if the component's failure helps more than it hurts.
	Birnbaum float64
	// Criticality is the probability, given that the system is down, that the component is down and repairing it would
	// bring the system up (Lambert 1975).
	Criticality float64
	// FussellVesely is the exact probability, given that the system is down, that some minimal cut set containing the
	// component is entirely down (Fussell 1975, Vesely). It is NaN if the decision diagram would be too large, or if
	// the diagram is not monotone and so has no cut sets.
	FussellVesely float64
	// RAW and RRW are the risk achievement worth and the risk reduction worth (Vesely, Davis, Denning and Saltos 1983).
	// RAW is the factor by which unavailability rises if the component is always down, and RRW the factor by which it
	// falls if the component is always up.
	RAW, RRW float64
}

// Importance returns the importance of each component, in the order of Parts.
func (d *Diagram) Importance() ([]Importance, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return nil, err
	}
	return c.importance(), nil
}

func (c *decisions) importance() []Importance {
	down, up := c.probabilities()
	system := down[c.root]
	birnbaum := c.derivative(down, up)
	list := make([]Importance, len(c.parts))
	first := firstMembers(c.pools, len(c.parts))
	for i := range list {
		if first[i] != i {
			continue
		}
		p, q := c.p[c.level[i]], c.q[c.level[i]]
		b := birnbaum[i]
		list[i] = Importance{Part: i, Birnbaum: b, Criticality: min(b*q/system, 1), RAW: (system + float64(p*b)) / system,
			RRW: system / c.without(i, down, b)}
	}
	c.fussellVesely(list, first, system)
	for i := range list {
		list[i] = list[first[i]]
		list[i].Part = i
	}
	return list
}

// without returns the system's unavailability if component i never fails. It uses a subtraction unless that would lose too
// much precision.
func (c *decisions) without(i int, down []float64, birnbaum float64) float64 {
	level := c.level[i]
	if less := down[c.root] - float64(birnbaum*c.q[level]); less > down[c.root]/4 {
		return less
	}
	without := *c
	without.pools = nil
	p, q := c.variables()
	without.p, without.q = slices.Clone(p), slices.Clone(q)
	without.p[level], without.q[level] = 1, 0
	for _, pool := range c.pools {
		if pool.members[0] == i {
			fewer, exactly, more := c.others(pool)
			without.p[level], without.q[level] = exactly+more, fewer
		}
	}
	down, _ = without.probabilities()
	return down[c.root]
}
