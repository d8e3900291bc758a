package reliability

import (
	"encoding/binary"
	"slices"
)

// formula is a simplified diagram of series, parallel, k-of-n, not and xor blocks. Identical blocks are merged, and
// anything that shares no component with the rest becomes its own block, a module (Dutuit and Rauzy 1996). Children
// precede their parents in gates.
type formula struct {
	gates  []gate
	module []bool
}

// gate is a block or a component in a formula.
type gate struct {
	op   op
	need int // opKofN: k; opPart: the component's index
	kids []int32
}

// formula converts the diagram to a formula. It returns nil if there are blocks of other kinds.
func (d *Diagram) formula() *formula {
	m := &maker{known: map[string]int32{}}
	at := make([]int32, len(d.blocks))
	part := 0
	for i, n := range d.blocks {
		g := gate{op: n.op, need: n.need}
		for _, k := range d.kids[i] {
			g.kids = append(g.kids, at[k])
		}
		switch n.op {
		case opPart:
			g.need = part
			part++
		case opSeries, opParallel, opKofN, opNot, opXor:
		default:
			return nil
		}
		at[i] = m.add(g)
	}
	return m.modular(at[len(at)-1])
}

// maker builds a formula without duplicate gates.
type maker struct {
	gates []gate
	known map[string]int32
}

// add simplifies g and returns the index of the equal gate, adding it if necessary.
func (m *maker) add(g gate) int32 {
	switch {
	case g.op == opKofN && g.need == len(g.kids):
		g.op = opSeries
	case g.op == opKofN && g.need == 1:
		g.op = opParallel
	}
	if g.op == opSeries || g.op == opParallel {
		g.need, g.kids = 0, distinct(g.kids)
		if len(g.kids) == 1 {
			return g.kids[0]
		}
	}
	if g.op == opXor && len(g.kids) == 1 {
		return g.kids[0]
	}
	if g.op == opNot && m.gates[g.kids[0]].op == opNot {
		return m.gates[g.kids[0]].kids[0]
	}
	sorted := g.kids
	if g.op != opPart {
		sorted = slices.Sorted(slices.Values(g.kids))
	}
	key := binary.AppendVarint([]byte{byte(g.op)}, int64(g.need))
	for _, k := range sorted {
		key = binary.AppendVarint(key, int64(k))
	}
	id, ok := m.known[string(key)]
	if !ok {
		id = int32(len(m.gates))
		m.gates = append(m.gates, g)
		m.known[string(key)] = id
	}
	return id
}

// distinct returns list without duplicates, in order.
func distinct(list []int32) []int32 {
	var kept []int32
	seen := make(map[int32]bool, len(list))
	for _, x := range list {
		if !seen[x] {
			seen[x] = true
			kept = append(kept, x)
		}
	}
	return kept
}

// modular returns the gates under root as a formula with as many modules (independent subformulas) as possible. Within
// a series or parallel block, children connected by shared components get their own block, and so do the children that
// are already modules.
func (m *maker) modular(root int32) *formula {
	f := m.laid(root)
	f = f.regroup((*formula).components)
	return f.regroup((*formula).closed)
}

// laid returns the gates under root as a flat formula. A block that is used only once is merged into its parent if both are
// of the same kind.
func (m *maker) laid(root int32) *formula {
	uses := make([]int, len(m.gates))
	reached := make([]bool, len(m.gates))
	reached[root] = true
	for i := root; i >= 0; i-- {
		if reached[i] {
			for _, k := range m.gates[i].kids {
				reached[k] = true
				uses[k]++
			}
		}
	}
	f := &formula{}
	to := make([]int32, len(m.gates))
	flat := make([][]int32, len(m.gates)) // each block's children, renumbered
	for i := range root + 1 {
		g := m.gates[i]
		if !reached[i] {
			continue
		}
		var kids []int32
		for _, k := range g.kids {
			if (g.op == opSeries || g.op == opParallel) && m.gates[k].op == g.op && uses[k] == 1 {
				kids = append(kids, flat[k]...)
				continue
			}
			if to[k] < 0 { // a block is removed only by being flattened into its parent
				panic("reliability: formula: a block without a place")
			}
			kids = append(kids, to[k])
		}
		flat[i] = kids
		g.kids = kids
		to[i] = int32(len(f.gates))
		f.gates = append(f.gates, g)
	}
	return f.pruned()
}

// pruned drops the gates that the last gate does not depend on, and finds the modules.
func (f *formula) pruned() *formula {
	n := len(f.gates)
	reached := make([]bool, n)
	reached[n-1] = true
	for i := n - 1; i >= 0; i-- {
		if reached[i] {
			for _, k := range f.gates[i].kids {
				reached[k] = true
			}
		}
	}
	p := &formula{}
	to := make([]int32, n)
	for i, g := range f.gates {
		if !reached[i] {
			continue
		}
		kids := make([]int32, len(g.kids))
		for j, k := range g.kids {
			kids[j] = to[k]
		}
		g.kids = kids
		to[i] = int32(len(p.gates))
		p.gates = append(p.gates, g)
	}
	p.findModules()
	return p
}

// findModules marks the gates whose descendants are not shared with the rest. A depth-first walk records the first and
// last visit of each gate. A gate is a module if its descendants are visited only between entering and leaving it.
func (f *formula) findModules() {
	n := len(f.gates)
	first, last, left := make([]int, n), make([]int, n), make([]int, n)
	date := 0
	var walk func(i int32)
	walk = func(i int32) {
		date++
		last[i] = date
		if first[i] > 0 {
			return
		}
		first[i] = date
		for _, k := range f.gates[i].kids {
			walk(k)
		}
		date++
		left[i], last[i] = date, date
	}
	walk(int32(n - 1))
	f.module = make([]bool, n)
	low, high := make([]int, n), make([]int, n) // range of the descendants' visit times
	for i, g := range f.gates {
		low[i], high[i] = 1<<62, 0
		for _, k := range g.kids {
			low[i], high[i] = min(low[i], first[k], low[k]), max(high[i], last[k], high[k])
		}
		f.module[i] = low[i] > first[i] && high[i] < left[i]
	}
}

// regroup moves the children of series and parallel blocks into sub-blocks, as chosen by group.
func (f *formula) regroup(group func(f *formula, kids []int32) [][]int32) *formula {
	r := &formula{}
	to := make([]int32, len(f.gates))
	add := func(g gate) int32 {
		r.gates = append(r.gates, g)
		return int32(len(r.gates) - 1)
	}
	for i, g := range f.gates {
		groups := [][]int32{g.kids}
		if (g.op == opSeries || g.op == opParallel) && len(g.kids) > 2 {
			groups = group(f, g.kids)
		}
		var kids []int32
		for _, list := range groups {
			var in []int32
			for _, k := range list {
				in = append(in, to[k])
			}
			if len(groups) > 1 && len(in) > 1 {
				in = []int32{add(gate{op: g.op, kids: in})}
			}
			kids = append(kids, in...)
		}
		g.kids = kids
		to[i] = add(g)
	}
	r.findModules()
	return r
}

// closed puts all children that are modules (independent subformulas) in one group, and each other child in a group of
// its own.
func (f *formula) closed(kids []int32) [][]int32 {
	var modules []int32
	groups := [][]int32{nil}
	for _, k := range kids {
		if f.module[k] {
			modules = append(modules, k)
		} else {
			groups = append(groups, []int32{k})
		}
	}
	if len(modules) == 0 || len(groups) == 1 {
		return [][]int32{kids}
	}
	groups[0] = modules
	return groups
}

// components groups the children that share a component, directly or transitively.
func (f *formula) components(kids []int32) [][]int32 {
	owner := map[int32]int{} // the first child that reached each gate
	leader := make([]int, len(kids))
	var find func(i int) int
	find = func(i int) int {
		if leader[i] != i {
			leader[i] = find(leader[i])
		}
		return leader[i]
	}
	for i, k := range kids {
		leader[i] = i
		stack := []int32{k}
		for len(stack) > 0 {
			g := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if o, met := owner[g]; met {
				leader[find(i)] = find(o)
				continue
			}
			owner[g] = i
			stack = append(stack, f.gates[g].kids...)
		}
	}
	var groups [][]int32
	place := map[int]int{}
	for i, k := range kids {
		l := find(i)
		if _, ok := place[l]; !ok {
			place[l] = len(groups)
			groups = append(groups, nil)
		}
		groups[place[l]] = append(groups[place[l]], k)
	}
	return groups
}
