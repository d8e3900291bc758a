package reliability

import "slices"

// maxNodes limits a decision diagram. A million nodes take about 50 MB.
const maxNodes = 1 << 20

// decisions is a Diagram compiled to a decision diagram.
type decisions struct {
	*bdd
	root  int32
	parts []Part
	level []int32   // level of each component
	part  []int     // component at each level
	p, q  []float64 // the probabilities that the component at each level is up and down
	pools []pool

	standbys map[*standbyLife]standbyPoint // the last result of standbyAt for each life

	monotone bool // no component failure brings the system up
}

// compile builds the decision diagram, whose size depends on the variable order by orders of magnitude. It tries each
// standard order with a small limit, then the most-shared-first order, which either succeeds quickly or not at all, and
// then the standard orders with larger limits. If those fail and the diagram is a formula, it is built module by module
// with dynamic reordering.
func (d *Diagram) compile(limit int) (*decisions, error) { return d.compileWith(d.pools(), limit) }

// compileInFull is like compile, but gives each member of a pool a variable, as the minimal sets need.
func (d *Diagram) compileInFull(limit int) (*decisions, error) {
	if slices.ContainsFunc(d.pools(), func(p pool) bool { return p.nodes() > limit }) {
		return nil, sizeError{len(d.parts), limit}
	}
	return d.compileWith(nil, limit)
}

func (d *Diagram) compileWith(pools []pool, limit int) (*decisions, error) {
	if d.err != nil {
		return nil, d.err
	}
	c, err := d.reduced(pools).decide(limit)
	if err != nil {
		return nil, err
	}
	c.pools = pools
	c.monotone = !d.logic() || c.isMonotone()
	return c, nil
}

func (d *Diagram) decide(limit int) (*decisions, error) {
	const (
		first   = 1 << 12
		small   = 1 << 15
		perPart = 1 << 6 // nodes per component allowed for the most-shared-first order
	)
	orders := d.orders()
	for size := min(first, limit); ; size = min(size<<3, limit) {
		for _, order := range orders {
			if c := d.build(order, size, false); !c.full {
				c.compact()
				return c, nil
			}
		}
		if size == first {
			if order := d.mostSharedFirst(); order != nil {
				if c := d.build(order, min(perPart*len(d.parts), limit), true); !c.full {
					c.compact()
					return c, nil
				}
			}
		}
		if size == small && limit > small {
			if f := d.formula(); f != nil {
				return d.grow(f, limit)
			}
		}
		if size == limit {
			return nil, sizeError{len(d.parts), limit}
		}
	}
}

// build builds the binary decision diagram for one variable order. If lateFirst is set, sibling blocks are combined
// starting with those that reach the deepest levels, which helps if many of them start with the same components.
func (d *Diagram) build(order []int, limit int, lateFirst bool) *decisions {
	c := d.levels(order, limit)
	works := make([]int32, len(d.blocks))
	last := make([]int32, len(d.blocks)) // the deepest level under each block
	part := 0
	for i, n := range d.blocks {
		if n.op == opPart {
			works[i], last[i] = c.node(c.level[part], isDown, isUp), c.level[part]
			part++
		} else {
			kids := make([]int32, len(n.kids))
			in := d.kids[i]
			if lateFirst {
				in = d.lateFirst(i, last)
			}
			for j, k := range in {
				kids[j] = works[k]
				last[i] = max(last[i], last[k])
			}
			works[i] = c.block(n, kids)
		}
		if c.full {
			return c
		}
	}
	c.root = works[len(works)-1]
	return c
}

// lateFirst returns the children of block i, deepest-reaching first if their order does not matter. This breaks ties in
// deepestFirst between blocks that start with the same component.
func (d *Diagram) lateFirst(i int, last []int32) []int {
	switch d.blocks[i].op {
	case opSeries, opParallel, opKofN, opXor:
		kids := slices.Clone(d.kids[i])
		slices.SortStableFunc(kids, func(a, b int) int { return int(last[b]) - int(last[a]) })
		return kids
	}
	return d.kids[i]
}

// levels returns an empty decision diagram with the given variable order. The components that the order lacks come last,
// and the system must not depend on them.
func (d *Diagram) levels(order []int, limit int) *decisions {
	placed := make([]bool, len(d.parts))
	for _, part := range order {
		placed[part] = true
	}
	order = slices.Clip(order)
	for part, done := range placed {
		if !done {
			order = append(order, part)
		}
	}
	c := &decisions{bdd: newBDD(limit), parts: d.parts, part: order, level: make([]int32, len(order))}
	for level, part := range order {
		c.level[part] = int32(level)
		q := d.parts[part].Q
		p := 1 - q
		if t := d.parts[part]; t.MTTF > 0 {
			p = t.MTTF / (t.MTTF + t.MTTR)
		}
		c.p, c.q = append(c.p, p), append(c.q, q)
	}
	return c
}

// compact drops the nodes that are unreachable from the root.
func (c *decisions) compact() {
	reached := c.reached()
	reached[isDown], reached[isUp] = true, true
	to := make([]int32, len(c.nodes))
	kept := int32(0)
	for i, n := range c.nodes {
		if !reached[i] {
			continue
		}
		if n.level != terminal {
			n.down, n.up = to[n.down], to[n.up]
		}
		c.nodes[kept] = n
		to[i] = kept
		kept++
	}
	c.root = to[c.root]
	c.truncate(int(kept))
}

// block returns the BDD node for "block n is up", given the BDD nodes for its children.
func (c *decisions) block(n *node, kids []int32) int32 {
	switch n.op {
	case opSeries:
		return c.all(kids)
	case opParallel:
		return c.any(kids)
	case opKofN:
		return c.atLeast(n.need, kids)
	case opVote:
		return c.vote(n.need, n.weights, kids)
	case opGrid:
		return c.grid(n.rows, kids)
	case opNetwork:
		return c.connects(n.graph, kids)
	case opNot:
		return c.not(kids[0])
	case opXor:
		return c.odd(kids)
	default:
		shorted := make([]int32, len(kids))
		for i, k := range kids {
			shorted[i] = c.not(k)
		}
		return c.not(c.connects(n.graph, shorted))
	}
}

// deepestFirst sorts BDD nodes by the level of their top variable, deepest first, so that combining them in that order
// only adds nodes at the top of the result.
func (b *bdd) deepestFirst(functions []int32) []int32 {
	list := slices.Clone(functions)
	slices.SortStableFunc(list, func(f, g int32) int { return int(b.nodes[g].level) - int(b.nodes[f].level) })
	return list
}

func (b *bdd) all(functions []int32) int32 {
	result := isUp
	for _, f := range b.deepestFirst(functions) {
		result = b.and(f, result)
	}
	return result
}

func (b *bdd) any(functions []int32) int32 {
	result := isDown
	for _, f := range b.deepestFirst(functions) {
		result = b.or(f, result)
	}
	return result
}

// odd returns the BDD for "an odd number of the inputs are up".
func (b *bdd) odd(functions []int32) int32 {
	result := isDown
	for _, f := range b.deepestFirst(functions) {
		result = b.ite(f, b.not(result), result)
	}
	return result
}

// atLeast returns the BDD for "at least k of the inputs are up".
func (b *bdd) atLeast(k int, functions []int32) int32 {
	row := make([]int32, k+1) // row[j]: at least j of the functions so far are up
	row[0] = isUp
	for i, f := range b.deepestFirst(functions) {
		low, high := countsThatMatter(k, i, len(functions))
		for j := high; j >= low && !b.full; j-- {
			row[j] = b.ite(f, row[j-1], row[j])
		}
	}
	return row[k]
}

// countsThatMatter returns the numbers of inputs that may be up after input i of n, and from which k can still be reached.
func countsThatMatter(k, i, n int) (low, high int) { return max(1, k-(n-1-i)), min(k, i+1) }

// vote returns the BDD for "the weights of the inputs that are up sum to at least need".
func (b *bdd) vote(need int, weights []int, functions []int32) int32 {
	type state struct{ i, need int }
	after := make([]int, len(weights)+1) // the sum of the weights from i on
	for i := len(weights) - 1; i >= 0; i-- {
		after[i] = after[i+1] + weights[i]
	}
	memo := map[state]int32{}
	var from func(i, need int) int32
	from = func(i, need int) int32 {
		switch {
		case need <= 0:
			return isUp
		case need > after[i] || b.full:
			return isDown
		}
		f, ok := memo[state{i, need}]
		if !ok {
			if len(memo) >= b.limit {
				b.full = true
			}
			f = b.ite(functions[i], from(i+1, need-weights[i]), from(i+1, need))
			memo[state{i, need}] = f
		}
		return f
	}
	return from(0, need)
}

// grid returns the BDD for a grid quorum: every row has an input that is up, and some row is entirely up.
func (b *bdd) grid(rows int, functions []int32) int32 {
	var some, full []int32
	for row := range slices.Chunk(functions, len(functions)/rows) {
		some = append(some, b.any(row))
		full = append(full, b.all(row))
	}
	return b.and(b.all(some), b.any(full))
}
