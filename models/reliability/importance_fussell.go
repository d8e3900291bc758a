package reliability

import "math"

// fussellVesely computes, for each component, the probability that a minimal cut set containing it is down. That is the
// case if some subset of the failed components takes the system down with the component but not without it. These
// states are the closure, under further failures, of the states in which the component is critical.
//
// The closure is split at the nodes that dominate the component's level. The pieces depend on different components, so
// their probabilities multiply, and components share the pieces above them.
func (c *decisions) fussellVesely(list []Importance, first []int, system float64) {
	for i := range list {
		list[i].FussellVesely = math.NaN()
	}
	if !c.monotone {
		return
	}
	nodes, limit := len(c.nodes), c.limit
	c.limit, c.steps = min(maxNodes, 1<<18+8*nodes), 0
	defer func() {
		c.truncate(nodes)
		c.limit, c.full = limit, false
	}()
	cl := c.newClosures()
	events := make([]int32, len(list))
	for i := range list {
		if first[i] != i {
			continue
		}
		if c.steps+cl.visits/visitsPerStep > maxClosures {
			return
		}
		events[i] = cl.ofLevel(c.level[i])
		if c.full {
			return
		}
	}
	_, up := c.probabilities()
	reach := cl.reaching(up)
	for i, e := range events {
		level := c.level[i]
		list[i].FussellVesely = c.q[level] * up[e] * reach[cl.dominators.ofLevel[level]] / system
	}
	for _, pool := range c.pools { // a member is in a cut set only if enough others are down too
		fewer, exactly, _ := c.others(pool)
		first := &list[pool.members[0]]
		first.FussellVesely = float64(first.FussellVesely * (fewer + exactly))
	}
}

const (
	maxClosures   = 1 << 22 // the steps that Fussell-Vesely importance may take in all
	visitsPerStep = 4       // a visit to a node is cheaper than a step of ite
)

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

// closures builds BDDs for the states in which something holds, or holds once some components are repaired.
type closures struct {
	*decisions
	dominators *dominators
	arrivals   []int32 // by node: the closure of the paths to it from its dominator, or 0 if that was not needed
	memo       map[[2]int32]int32
	visited    []visit // by node
	walks      int32
	visits     int
}

// visit holds a node's result in one walk.
type visit struct{ walk, result int32 }

func (c *decisions) newClosures() *closures {
	return &closures{
		decisions:  c,
		dominators: c.dominators(),
		arrivals:   make([]int32, len(c.nodes)),
		memo:       map[[2]int32]int32{},
		visited:    make([]visit, len(c.nodes)),
	}
}

// ofLevel returns the closure of the states in which a level's component is critical for the level's dominator. It also
// adds the arrivals on the way from the root to that dominator.
func (c *closures) ofLevel(level int32) int32 {
	top := c.dominators.ofLevel[level]
	for node := top; c.dominators.ofNode[node] != 0 && c.arrivals[node] == 0; node = c.dominators.ofNode[node] {
		c.arrivals[node] = c.ofPaths(c.dominators.ofNode[node], c.nodes[node].level, func(end int32) int32 {
			if end == node {
				return isUp
			}
			return isDown
		})
	}
	return c.ofPaths(top, level, func(end int32) int32 { return c.of(c.nodes[end].down, c.nodes[end].up) })
}

// reaching returns, for the root and each node in arrivals, the probability that some repairs lead from the root to it.
func (c *closures) reaching(up []float64) []float64 {
	reach := make([]float64, len(c.arrivals))
	reach[c.root] = 1
	for node := c.root - 1; node > isUp; node-- {
		reach[node] = float64(reach[c.dominators.ofNode[node]] * up[c.arrivals[node]])
	}
	return reach
}

// ofPaths returns the states in which some repairs lead from start to a node at the given level, and the BDD that then
// returns for that node is up.
func (c *closures) ofPaths(start, level int32, then func(end int32) int32) int32 {
	c.walks++
	var walk func(node int32) int32
	walk = func(node int32) int32 {
		n := c.nodes[node]
		if n.level > level {
			return isDown
		}
		v := &c.visited[node]
		if v.walk == c.walks {
			return v.result
		}
		v.walk = c.walks
		c.visits++
		if n.level == level {
			v.result = then(node)
		} else {
			up := walk(n.up)
			v.result = c.node(n.level, c.or(walk(n.down), up), up)
		}
		return v.result
	}
	return walk(start)
}

// of returns the states from which some repairs leave a down and b up. The first BDD must imply the second.
func (c *closures) of(a, b int32) int32 {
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
