package reliability

import "slices"

// A pool is a block that counts many equal components, which occur nowhere else. A majority of n components needs a
// decision diagram of n²/4 nodes. The diagram therefore has one variable for the whole pool, at the level of its first
// member, and the probabilities of that variable are binomial sums.
type pool struct {
	block   int   // an index into Diagram.blocks
	members []int // indices into Diagram.parts
	need    int   // how many members must be up
}

// smallestPool is the number of components from which a block is a pool.
const smallestPool = 100

// pools returns the pools of a diagram.
func (d *Diagram) pools() (list []pool) {
	if len(d.parts) < smallestPool || d.logic() {
		return nil
	}
	partOf := make([]int, len(d.blocks))
	uses := make([]int, len(d.blocks))
	next := 0
	for i, n := range d.blocks {
		if n.op == opPart {
			partOf[i] = next
			next++
		}
		for _, kid := range d.kids[i] {
			uses[kid]++
		}
	}
	for i, n := range d.blocks {
		counts := n.op == opSeries || n.op == opParallel || n.op == opKofN
		if !counts || len(n.kids) < smallestPool {
			continue
		}
		standsOut := func(kid int) bool {
			return d.blocks[kid].op != opPart || uses[kid] > 1 || !d.blocks[kid].part.failsLike(n.kids[0].part)
		}
		if slices.ContainsFunc(d.kids[i], standsOut) {
			continue
		}
		p := pool{block: i, need: n.threshold()}
		for _, kid := range d.kids[i] {
			p.members = append(p.members, partOf[kid])
		}
		list = append(list, p)
	}
	return list
}

// failsLike reports whether two components differ only in their names.
func (p Part) failsLike(other Part) bool {
	return p.Q == other.Q && p.MTTF == other.MTTF && p.MTTR == other.MTTR && p.life() == other.life()
}

// nodes returns the size of the decision diagram that the pool would need.
func (p pool) nodes() int { return p.need * (len(p.members) - p.need + 1) }

// firstMembers returns, for each of n components, the first member of its pool, or else the component itself.
func firstMembers(pools []pool, n int) []int {
	first := make([]int, n)
	for i := range first {
		first[i] = i
	}
	for _, p := range pools {
		for _, member := range p.members {
			first[member] = p.members[0]
		}
	}
	return first
}

// reduced returns the diagram in which the first member of each pool stands for the pool.
func (d *Diagram) reduced(pools []pool) *Diagram {
	r := *d
	r.blocks = slices.Clone(d.blocks)
	r.kids = slices.Clone(d.kids)
	for _, p := range pools {
		r.blocks[p.block] = &node{op: opSeries, kids: d.blocks[p.block].kids[:1]}
		r.kids[p.block] = d.kids[p.block][:1]
	}
	return &r
}

// variables returns the probabilities that the variable at each level is up and down.
func (c *decisions) variables() (p, q []float64) {
	if len(c.pools) == 0 {
		return c.p, c.q
	}
	p, q = slices.Clone(c.p), slices.Clone(c.q)
	for _, pool := range c.pools {
		level := c.level[pool.members[0]]
		fewer, exactly, more := binomial(pool.need, len(pool.members), c.p[level], c.q[level])
		p[level] = exactly + more
		q[level] = fewer
	}
	return p, q
}

// others returns the probabilities that too few, just enough, and more than enough of a pool's other members are up for
// one member to keep the pool up.
func (c *decisions) others(p pool) (fewer, exactly, more float64) {
	level := c.level[p.members[0]]
	return binomial(p.need-1, len(p.members)-1, c.p[level], c.q[level])
}

// binomial returns the probabilities that fewer than, exactly and more than k of n components are up, if each is up with
// probability p and down with probability q. It subtracts nothing, so even a tiny result keeps its digits.
func binomial(k, n int, p, q float64) (fewer, exactly, more float64) {
	add := func(up int, term float64) {
		switch {
		case up < k:
			fewer += term
		case up == k:
			exactly += term
		default:
			more += term
		}
	}
	// The terms are relative to the largest one, and each follows from its neighbor.
	const negligible = 1e-305
	mode := min(n, int(float64(n+1)*p))
	add(mode, 1)
	for up, term := mode+1, 1.; up <= n && term > negligible; up++ {
		term = float64(term*p) / q * float64(n-up+1) / float64(up)
		add(up, term)
	}
	for up, term := mode-1, 1.; up >= 0 && term > negligible; up-- {
		term = float64(term*q) / p * float64(up+1) / float64(n-up)
		add(up, term)
	}
	sum := fewer + exactly + more
	return fewer / sum, exactly / sum, more / sum
}
