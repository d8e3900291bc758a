package reliability

import (
	"math"
	"slices"
)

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

// fussellVesely computes, for each component, the probability that a minimal cut set containing it is down. That is the
// case if some subset of the failed components takes the system down with the component but not without it. These
// states are the closure, under further failures, of the states in which the component is critical.
func (c *decisions) fussellVesely(list []Importance, first []int, system float64) {
	if !c.monotone {
		for i := range list {
			list[i].FussellVesely = math.NaN()
		}
		return
	}
	nodes, limit := len(c.nodes), c.limit
	c.limit, c.steps = min(maxNodes, 1<<18+8*nodes), 0
	defer func() { c.limit, c.full = limit, false }()
	cl := closure{c.bdd, map[[2]int32]int32{}}
	events, scratch := make([]int32, len(list)), make([]int32, c.root+1)
	for i := range list {
		c.full = c.full || c.steps > maxClosures
		if c.full {
			break
		}
		if first[i] != i {
			continue
		}
		c.steps += len(scratch) / 4
		events[i] = cl.ofPart(c.level[i], scratch)
	}
	_, up := c.probabilities()
	for i, e := range events {
		list[i].FussellVesely = math.NaN()
		if !c.full {
			list[i].FussellVesely = c.q[c.level[i]] * up[e] / system
		}
	}
	for _, pool := range c.pools { // a member is in a cut set only if enough others are down too
		fewer, exactly, _ := c.others(pool)
		first := &list[pool.members[0]]
		first.FussellVesely = float64(first.FussellVesely * (fewer + exactly))
	}
	c.truncate(nodes)
}

// maxClosures limits the total number of steps spent computing Fussell-Vesely importance.
const maxClosures = 1 << 22

// truncate discards all but the first n nodes.
func (c *decisions) truncate(n int) {
	c.nodes = c.nodes[:n]
	slots := 1 << 8
	for slots < 2*n {
		slots *= 2
	}
	c.rehash(slots)
	c.cache = make([]iteEntry, slots)
}

// ofPart returns the set of states in which the component at the given level is critical, or becomes critical once some
// other components are repaired. The slice to is scratch space, with one entry per node up to the root.
func (c closure) ofPart(level int32, to []int32) int32 {
	for i := range to {
		switch n := c.nodes[i]; {
		case n.level > level:
			to[i] = isDown
		case n.level == level:
			to[i] = c.of(n.down, n.up)
		default:
			to[i] = c.node(n.level, c.or(to[n.down], to[n.up]), to[n.up])
		}
	}
	return to[len(to)-1]
}

// closure operates on two BDDs, the first of which implies the second. It computes the component states from which some
// set of repairs leaves the first down and the second up.
type closure struct {
	*bdd
	memo map[[2]int32]int32
}

func (c closure) of(a, b int32) int32 {
	switch {
	case a == b || c.full:
		return isDown
	case a == isDown:
		return isUp // b is up if all components are
	case b == isUp:
		return c.not(a)
	}
	key := [2]int32{a, b}
	r, ok := c.memo[key]
	if !ok {
		top := min(c.nodes[a].level, c.nodes[b].level)
		up := c.of(c.below(a, top, true), c.below(b, top, true))
		r = c.node(top, c.or(c.of(c.below(a, top, false), c.below(b, top, false)), up), up)
		c.memo[key] = r
	}
	return r
}
