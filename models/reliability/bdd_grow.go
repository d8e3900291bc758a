package reliability

import (
	"cmp"
	"slices"
)

// Limits on the effort spent on a large decision diagram.
const (
	firstTry         = 1 << 18 // nodes per order
	maxStepsPerOrder = 1 << 22 // steps per order
	ordersAgain      = 2       // number of orders retried with a larger limit
)

// grow builds the binary decision diagram of a formula by building one for each module (a subformula that shares no
// components with the rest) and combining them.
func (d *Diagram) grow(f *formula, limit int) (*decisions, error) {
	grown := make([]*module, len(f.gates))
	for i, g := range f.gates {
		if g.op == opPart || !f.module[i] {
			continue
		}
		grown[i] = f.grow(int32(i), limit)
		if grown[i] == nil {
			return nil, sizeError{len(d.parts), limit}
		}
	}
	return d.joined(f, grown, limit)
}

// module is the binary decision diagram of a subformula that shares no components with the rest. Its variables are
// components and nested modules.
type module struct {
	*sifter
	f     *formula
	gates []int32         // the module's gates, children first
	vars  []int32         // the gate of each variable
	of    map[int32]int32 // the variable of each gate
	works map[int32]int32 // the function of each gate that is built and still needed
	uses  map[int32]int   // number of unbuilt gates that need each gate
	root  int32

	sifting  bool     // reorder variables while building
	held     []int32  // functions in use by the gate being built
	operands [3]int32 // of the latest call of choose
	next     int      // the size that triggers the next sweep
	void     bool     // the limit was exceeded, so later results are invalid
}

// grow builds the decision diagram of the independent subformula at root. It tries several variable orders with a small
// node limit, then the most successful ones with a large limit, and finally dynamic reordering. It returns nil if all
// attempts fail.
func (f *formula) grow(root int32, limit int) *module {
	type try struct {
		order func(a, b int32) int
		built int
	}
	var tries []try
	for _, order := range f.orders() {
		m := f.newModule(root, order)
		built := m.build(min(firstTry, limit), maxStepsPerOrder, false)
		if built == len(m.gates) {
			return m
		}
		tries = append(tries, try{order, built})
	}
	slices.SortStableFunc(tries, func(a, b try) int { return b.built - a.built })
	for _, t := range tries[:ordersAgain] {
		if m := f.newModule(root, t.order); limit > firstTry && m.build(2*limit, maxStepsPerOrder, false) == len(m.gates) {
			return m
		}
	}
	if m := f.newModule(root, tries[0].order); m.build(min(firstTry, limit), maxStepsPerOrder, true) == len(m.gates) {
		return m
	}
	return nil
}

// newModule lays out a module. Variables are numbered depth first, visiting children in the given order.
func (f *formula) newModule(root int32, order func(a, b int32) int) *module {
	m := &module{f: f, of: map[int32]int32{}, works: map[int32]int32{}, uses: map[int32]int{root: 1}}
	seen := map[int32]bool{}
	var visit func(i int32)
	visit = func(i int32) {
		if seen[i] {
			return
		}
		seen[i] = true
		if i != root && (f.module[i] || f.gates[i].op == opPart) {
			m.of[i] = int32(len(m.vars))
			m.vars = append(m.vars, i)
			return
		}
		kids := slices.Clone(f.gates[i].kids)
		for _, k := range kids {
			m.uses[k]++
		}
		if order != nil {
			slices.SortStableFunc(kids, order)
		}
		for _, k := range kids {
			visit(k)
		}
		m.gates = append(m.gates, i)
	}
	visit(root)
	return m
}

// build builds the gates in order and returns how many fit within the limits. sift enables dynamic reordering.
func (m *module) build(limit, work int, sift bool) int {
	m.sifter = newSifter(len(m.vars), limit, work)
	m.sifting, m.next = sift, 1<<12
	for built, i := range m.gates {
		w := m.gate(m.f.gates[i])
		if m.void {
			return built
		}
		m.works[i] = w
		for _, k := range m.f.gates[i].kids {
			m.uses[k]--
			if m.uses[k] == 0 {
				delete(m.works, k)
			}
		}
	}
	m.root = m.works[m.gates[len(m.gates)-1]]
	m.held = nil
	m.sweep([]int32{m.root})
	return len(m.gates)
}

// choose returns "if f then g else h", collecting garbage if it runs out of room.
func (m *module) choose(f, g, h int32) int32 {
	if m.void {
		return isDown
	}
	m.operands = [3]int32{f, g, h}
	if m.live > m.next {
		m.tidy()
	}
	for try := 0; ; try++ {
		r := m.ite(f, g, h)
		if !m.full {
			return r
		}
		if m.work <= 0 || try == 2 || try == 1 && !m.sifting {
			m.void = true
			return isDown
		}
		m.full = false
		m.tidy()
	}
}

// tidy frees unused nodes, and reorders the variables if many remain.
func (m *module) tidy() {
	m.sweep(m.roots())
	if m.sifting && m.live > m.next/2 {
		m.sift(m.roots())
	}
	m.next = max(m.next, 2*m.live)
}

// roots returns the BDD nodes that are still needed, as roots for garbage collection.
func (m *module) roots() []int32 {
	list := slices.Concat(m.held, m.operands[:])
	for _, i := range m.gates {
		if w, ok := m.works[i]; ok {
			list = append(list, w)
		}
	}
	return list
}

// gate returns the BDD node for a gate's output. The result is invalid if the diagram ran out of room.
func (m *module) gate(g gate) int32 {
	kids := make([]int32, len(g.kids))
	for i, k := range g.kids {
		if v, ok := m.of[k]; ok {
			kids[i] = m.node(v, isDown, isUp)
		} else {
			kids[i] = m.works[k]
		}
	}
	depth := func(f int32) int32 { return m.level[m.nodes[f].of] }
	slices.SortStableFunc(kids, func(a, b int32) int { return cmp.Compare(depth(b), depth(a)) })
	m.held = kids
	switch g.op {
	case opSeries:
		all := isUp
		for _, k := range kids {
			all = m.choose(k, all, isDown)
		}
		return all
	case opParallel:
		some := isDown
		for _, k := range kids {
			some = m.choose(k, isUp, some)
		}
		return some
	case opNot:
		return m.choose(kids[0], isDown, isUp)
	case opXor:
		odd := isDown
		for _, k := range kids {
			m.held = append(kids[:len(kids):len(kids)], odd)
			odd = m.choose(k, m.choose(odd, isDown, isUp), odd)
		}
		return odd
	}
	m.held = slices.Concat(kids, make([]int32, g.need+1))
	row := m.held[len(kids):] // row[j]: at least j of the children so far are up
	row[0] = isUp
	for i, k := range kids {
		low, high := countsThatMatter(g.need, i, len(kids))
		for j := high; j >= low && !m.void; j-- {
			row[j] = m.choose(k, row[j-1], row[j])
		}
	}
	return row[g.need]
}

// orders returns the ways to sort a block's children, which determine the variable order: by size in either direction,
// as written, by weight (see Diagram.byWeight), and by number of uses.
func (f *formula) orders() []func(a, b int32) int {
	n := len(f.gates)
	size, weight, uses := make([]int, n), make([]float64, n), make([]int, n)
	weight[n-1] = 1
	for i, g := range f.gates {
		size[i] = 1
		for _, k := range g.kids {
			size[i] = min(size[i]+size[k], 1<<30)
			uses[k]++
		}
	}
	for i := n - 1; i >= 0; i-- {
		for _, k := range f.gates[i].kids {
			weight[k] += weight[i] / float64(len(f.gates[i].kids))
		}
	}
	return []func(a, b int32) int{
		func(a, b int32) int { return size[b] - size[a] },
		func(a, b int32) int { return size[a] - size[b] },
		nil,
		func(a, b int32) int { return cmp.Compare(weight[b], weight[a]) },
		func(a, b int32) int { return uses[b] - uses[a] },
	}
}

// joined combines the modules into one decision diagram by substituting each module for its variable.
func (d *Diagram) joined(f *formula, grown []*module, limit int) (*decisions, error) {
	root := int32(len(f.gates) - 1)
	var order []int
	var place func(i int32)
	place = func(i int32) {
		if g := f.gates[i]; g.op == opPart {
			order = append(order, g.need)
			return
		}
		for _, v := range grown[i].at {
			place(grown[i].vars[v])
		}
	}
	place(root)
	c := d.levels(order, limit)
	type key struct{ module, node, down, up int32 }
	memo := map[key]int32{}
	var put func(i, node, down, up int32) int32 // copies a module's node, replacing its terminals with down and up
	put = func(i, node, down, up int32) int32 {
		switch {
		case node == isDown:
			return down
		case node == isUp:
			return up
		case c.full:
			return isDown
		}
		k := key{i, node, down, up}
		id, ok := memo[k]
		if ok {
			return id
		}
		m := grown[i]
		n := m.nodes[node]
		low, high := put(i, n.down, down, up), put(i, n.up, down, up)
		if v := m.vars[n.of]; f.gates[v].op == opPart {
			id = c.node(c.level[f.gates[v].need], low, high)
		} else {
			id = put(v, grown[v].root, low, high)
		}
		memo[k] = id
		return id
	}
	if f.gates[root].op == opPart {
		c.root = c.node(0, isDown, isUp)
	} else {
		c.root = put(root, grown[root].root, isDown, isUp)
	}
	if c.full {
		return nil, sizeError{len(d.parts), limit}
	}
	return c, nil
}
