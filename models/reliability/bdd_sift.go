package reliability

import (
	"slices"
)

// sifter is a decision diagram with dynamic variable reordering by sifting (Rudell 1993). A node keeps its ID and its
// function when two adjacent variables are swapped. Nodes 0 and 1 are down and up.
type sifter struct {
	nodes []sifted
	refs  []int32 // reference counts, kept only while sifting
	table []subtable
	level []int32 // level of each variable, then of the terminals
	at    []int32 // variable at each level
	free  int32   // head of the free list; -1 if empty
	live  int
	cache []iteEntry

	limit int // maximum number of live nodes
	work  int // steps left
	full  bool
}

// sifted is a node. It tests a variable and is linked into a hash chain in that variable's table.
type sifted struct{ of, down, up, next int32 }

// subtable is the hash table of the nodes of one variable.
type subtable struct {
	heads []int32
	count int
}

const noNode = int32(-1)

func newSifter(variables, limit, work int) *sifter {
	s := &sifter{free: noNode, cache: make([]iteEntry, 1<<12), limit: limit, work: work, table: make([]subtable, variables)}
	for v := range variables {
		s.table[v].heads = emptyHeads(4)
		s.level, s.at = append(s.level, int32(v)), append(s.at, int32(v))
	}
	s.level = append(s.level, terminal)
	last := int32(variables)
	s.nodes = append(s.nodes, sifted{of: last}, sifted{of: last})
	return s
}

func emptyHeads(n int) []int32 {
	heads := make([]int32, n)
	for i := range heads {
		heads[i] = noNode
	}
	return heads
}

func hash2(a, b int32) uint64 { return hash3(a, b, 0) }

// node returns the node for variable v with the given children.
func (s *sifter) node(v, down, up int32) int32 {
	if down == up {
		return down
	}
	t := &s.table[v]
	h := hash2(down, up) & uint64(len(t.heads)-1)
	for id := t.heads[h]; id != noNode; id = s.nodes[id].next {
		if n := &s.nodes[id]; n.down == down && n.up == up {
			return id
		}
	}
	id := s.free
	if id != noNode {
		s.free = s.nodes[id].next
	} else {
		id = int32(len(s.nodes))
		s.nodes = append(s.nodes, sifted{})
		if s.refs != nil {
			s.refs = append(s.refs, 0)
		}
	}
	s.nodes[id] = sifted{v, down, up, t.heads[h]}
	t.heads[h] = id
	t.count++
	s.live++
	if t.count > 2*len(t.heads) {
		s.fit(t)
	}
	if s.refs != nil {
		s.refs[id] = 0
		s.refs[down]++
		s.refs[up]++
	} else if s.live > s.limit {
		s.full = true
	}
	return id
}

// fit resizes a table to about one bucket per node.
func (s *sifter) fit(t *subtable) {
	size := 4
	for size < t.count {
		size *= 2
	}
	if len(t.heads) <= 4*size && t.count <= 2*len(t.heads) {
		return
	}
	old := t.heads
	t.heads = emptyHeads(size)
	for _, id := range old {
		for id != noNode {
			next := s.nodes[id].next
			s.link(t, id)
			id = next
		}
	}
}

// link inserts a node into a table.
func (s *sifter) link(t *subtable, id int32) {
	n := &s.nodes[id]
	h := hash2(n.down, n.up) & uint64(len(t.heads)-1)
	n.next, t.heads[h] = t.heads[h], id
}

// ite returns "if f then g else h".
func (s *sifter) ite(f, g, h int32) int32 {
	r, g, h := decided(f, g, h)
	if r >= 0 {
		return r
	}
	if g == isUp && h > f {
		f, h = h, f
	} else if h == isDown && g < f && g > isUp {
		f, g = g, f
	}
	key := hash3(f, g, h)
	if e := &s.cache[key&uint64(len(s.cache)-1)]; e.f == f && e.g == g && e.h == h && f != 0 {
		return e.result
	}
	s.work--
	if s.work < 0 {
		s.full = true
	}
	if s.full {
		return isDown
	}
	a, b, c := &s.nodes[f], &s.nodes[g], &s.nodes[h]
	la, lb, lc := s.level[a.of], s.level[b.of], s.level[c.of]
	top := min(la, lb, lc)
	f0, f1, g0, g1, h0, h1 := f, f, g, g, h, h
	if la == top {
		f0, f1 = a.down, a.up
	}
	if lb == top {
		g0, g1 = b.down, b.up
	}
	if lc == top {
		h0, h1 = c.down, c.up
	}
	down := s.ite(f0, g0, h0)
	up := s.ite(f1, g1, h1)
	if s.full {
		return isDown
	}
	result := s.node(s.at[top], down, up)
	s.cache[key&uint64(len(s.cache)-1)] = iteEntry{f, g, h, result}
	return result
}

// sweep frees the nodes that are unreachable from roots.
func (s *sifter) sweep(roots []int32) {
	marked := make([]bool, len(s.nodes))
	stack := slices.Clone(roots)
	for len(stack) > 0 {
		id := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if id > isUp && !marked[id] {
			marked[id] = true
			stack = append(stack, s.nodes[id].down, s.nodes[id].up)
		}
	}
	for v := range s.table {
		t := &s.table[v]
		for h, id := range t.heads {
			kept := noNode
			for id != noNode {
				next := s.nodes[id].next
				if marked[id] {
					s.nodes[id].next, kept = kept, id
				} else {
					s.release(t, id)
				}
				id = next
			}
			t.heads[h] = kept
		}
		s.fit(t)
	}
	size := len(s.cache)
	for size < 1<<22 && size < 2*s.live {
		size *= 2
	}
	s.cache = make([]iteEntry, size)
}

func (s *sifter) release(t *subtable, id int32) {
	s.nodes[id] = sifted{of: noNode, next: s.free}
	s.free = id
	t.count--
	s.live--
}

// sift moves each variable to the level that minimizes the diagram, starting with the variables that have the most
// nodes.
func (s *sifter) sift(roots []int32) {
	s.sweep(roots)
	s.refs = make([]int32, len(s.nodes))
	for id := range s.nodes {
		if n := &s.nodes[id]; id > int(isUp) && n.of != noNode {
			s.refs[n.down]++
			s.refs[n.up]++
		}
	}
	for _, r := range roots {
		s.refs[r]++
	}
	order := slices.Clone(s.at)
	slices.SortStableFunc(order, func(a, b int32) int { return s.table[b].count - s.table[a].count })
	for _, v := range order {
		if s.work <= 0 {
			break
		}
		s.place(v)
	}
	s.refs = nil
	clear(s.cache)
}

// place moves one variable through all levels, toward the nearer end first, and then back to the best level.
func (s *sifter) place(v int32) {
	const growth = 1.2 // give up a direction once the diagram grows by this factor
	best, at := s.live, int(s.level[v])
	last := len(s.at) - 1
	most := func() int { return int(growth*float64(best)) + 16 }
	down := func(to int) {
		for l := int(s.level[v]); l < to && s.live <= most() && s.work > 0; l++ {
			s.swap(l)
			if s.live < best {
				best, at = s.live, l+1
			}
		}
	}
	up := func(to int) {
		for l := int(s.level[v]); l > to && s.live <= most() && s.work > 0; l-- {
			s.swap(l - 1)
			if s.live < best {
				best, at = s.live, l-1
			}
		}
	}
	if int(s.level[v]) > last/2 {
		down(last)
		up(0)
	} else {
		up(0)
		down(last)
	}
	for int(s.level[v]) < at {
		s.swap(int(s.level[v]))
	}
	for int(s.level[v]) > at {
		s.swap(int(s.level[v]) - 1)
	}
}

// swap exchanges the variables at levels l and l+1.
func (s *sifter) swap(l int) {
	x, y := s.at[l], s.at[l+1]
	t := &s.table[x]
	s.work -= len(t.heads)/8 + t.count/2 + 1
	var moved []int32
	for h, id := range t.heads {
		kept := noNode
		for id != noNode {
			n := &s.nodes[id]
			next := n.next
			if s.nodes[n.down].of == y || s.nodes[n.up].of == y {
				moved = append(moved, id)
			} else {
				n.next, kept = kept, id
			}
			id = next
		}
		t.heads[h] = kept
	}
	t.count -= len(moved)
	s.live -= len(moved)
	for _, id := range moved {
		down, up := s.nodes[id].down, s.nodes[id].up
		f, g := s.split(down, y), s.split(up, y)
		a := s.node(x, f[0], g[0])
		s.refs[a]++
		b := s.node(x, f[1], g[1])
		s.refs[b]++
		n := &s.nodes[id]
		n.of, n.down, n.up = y, a, b
		s.link(&s.table[y], id)
		s.table[y].count++
		s.live++
		s.drop(down)
		s.drop(up)
	}
	s.fit(t)
	s.fit(&s.table[y])
	s.at[l], s.at[l+1] = y, x
	s.level[x], s.level[y] = int32(l+1), int32(l)
}

// split returns a node's two cofactors: with variable v down, and with v up.
func (s *sifter) split(id, v int32) [2]int32 {
	if n := &s.nodes[id]; n.of == v {
		return [2]int32{n.down, n.up}
	}
	return [2]int32{id, id}
}

// drop removes one reference to a node, and frees the node if none remain.
func (s *sifter) drop(id int32) {
	s.refs[id]--
	if s.refs[id] > 0 || id <= isUp {
		return
	}
	n := s.nodes[id]
	t := &s.table[n.of]
	at := &t.heads[hash2(n.down, n.up)&uint64(len(t.heads)-1)]
	for *at != id {
		at = &s.nodes[*at].next
	}
	*at = n.next
	s.release(t, id)
	s.drop(n.down)
	s.drop(n.up)
}
