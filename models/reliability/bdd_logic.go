package reliability

import (
	"fmt"
	"math"
	"slices"
)

// logic reports whether the diagram has Not or Xor blocks.
func (d *Diagram) logic() bool {
	return slices.ContainsFunc(d.blocks, func(n *node) bool { return n.op == opNot || n.op == opXor })
}

// wantMonotone returns an error if the diagram is not monotone. The argument what names the analysis that requires a
// monotone diagram.
func (c *decisions) wantMonotone(what string) error {
	if c.monotone {
		return nil
	}
	return fmt.Errorf("reliability: %s: not and xor make the system non-coherent (a failure can bring it back up), so it has prime implicants instead of minimal cut sets; want a coherent system", what)
}

// isMonotone reports whether no component failure can bring the system up.
func (c *decisions) isMonotone() bool {
	known := map[[2]int32]bool{}
	var implies func(a, b int32) bool // b is up whenever a is
	implies = func(a, b int32) bool {
		switch {
		case a == b || a == isDown || b == isUp:
			return true
		case a == isUp || b == isDown:
			return false // no other node is constant
		}
		key := [2]int32{a, b}
		if known[key] {
			return true
		}
		top := min(c.nodes[a].level, c.nodes[b].level)
		if !implies(c.below(a, top, false), c.below(b, top, false)) || !implies(c.below(a, top, true), c.below(b, top, true)) {
			return false
		}
		known[key] = true
		return true
	}
	for i, reached := range c.reached() {
		if n := c.nodes[i]; reached && i > int(isUp) && !implies(n.down, n.up) {
			return false
		}
	}
	return true
}

// derivative returns, for each component, the system's availability when the component is up minus its availability
// when the component is down.
func (c *decisions) derivative(down, up []float64) []float64 {
	if c.monotone {
		return c.birnbaum(down, up)
	}
	b := make([]float64, len(c.parts))
	for i, reach := range c.reaching() {
		if n := c.nodes[i]; reach > 0 && n.level != terminal {
			b[c.part[n.level]] += float64(reach * (down[n.down] - down[n.up]))
		}
	}
	return b
}

// timeless reports whether the system depends on a component whose failure frequency is unknown.
func (c *decisions) timeless() bool {
	for i, reached := range c.reached() {
		if reached && i > int(isUp) && math.IsNaN(c.parts[c.part[c.nodes[i].level]].Frequency()) {
			return true
		}
	}
	return false
}

// critical returns, for each component, the probability that changing its state changes the system's state in either
// direction.
func (c *decisions) critical(down, up []float64) []float64 {
	falls, rises := c.turns(down, up)
	for i := range falls {
		falls[i] += rises[i]
	}
	return falls
}

// reaching returns the probability of reaching each node.
func (c *decisions) reaching() []float64 {
	reach := make([]float64, len(c.nodes))
	reach[c.root] = 1
	for i := len(c.nodes) - 1; i > int(isUp); i-- {
		n := c.nodes[i]
		reach[n.down] += float64(c.q[n.level] * reach[i])
		reach[n.up] += float64(c.p[n.level] * reach[i])
	}
	return reach
}

// turns returns, for each component, the probability that its failure takes the system down, and the probability that
// its failure brings the system up. They are NaN if too many pairs of nodes would have to be compared.
func (c *decisions) turns(down, up []float64) (falls, rises []float64) {
	const limit = 1 << 21 // pairs
	memo := map[[2]int32]float64{}
	var between func(a, b int32) float64 // the probability that a is down and b up
	between = func(a, b int32) float64 {
		switch {
		case a == b || a == isUp || b == isDown:
			return 0
		case a == isDown:
			return up[b]
		case b == isUp:
			return down[a]
		}
		key := [2]int32{a, b}
		v, ok := memo[key]
		if !ok {
			if len(memo) > limit {
				return math.NaN()
			}
			top := min(c.nodes[a].level, c.nodes[b].level)
			v = float64(c.q[top]*between(c.below(a, top, false), c.below(b, top, false))) +
				float64(c.p[top]*between(c.below(a, top, true), c.below(b, top, true)))
			memo[key] = v
		}
		return v
	}
	falls, rises = make([]float64, len(c.parts)), make([]float64, len(c.parts))
	for i, reach := range c.reaching() {
		if n := c.nodes[i]; reach > 0 && n.level != terminal {
			part := c.part[n.level]
			falls[part] += float64(reach * between(n.down, n.up))
			rises[part] += float64(reach * between(n.up, n.down))
		}
	}
	return falls, rises
}
