package reliability

import (
	"math/bits"
	"slices"
)

// orders returns the variable orders to try: as written, by block size, and by weight.
func (d *Diagram) orders() [][]int {
	partOf := make([]int, len(d.blocks)) // component index of each leaf block
	size := make([]int, len(d.blocks))
	next := 0
	for i, n := range d.blocks {
		size[i] = 1
		if n.op == opPart {
			partOf[i] = next
			next++
		}
		for _, k := range d.kids[i] {
			size[i] = min(size[i]+size[k], 1<<30)
		}
	}
	natural := make([]int, len(d.parts))
	for i := range natural {
		natural[i] = i
	}
	bySize := d.visit(partOf, func(a, b int) int { return size[a] - size[b] })
	byWeight := d.visit(partOf, func(a, b int) int { return size[b] - size[a] })
	orders := [][]int{natural}
	for _, o := range [][]int{bySize, d.byWeight(partOf), byWeight} {
		if !slices.ContainsFunc(orders, func(p []int) bool { return slices.Equal(o, p) }) {
			orders = append(orders, o)
		}
	}
	return orders
}

// visit lists the components depth first, visiting children in the given order.
func (d *Diagram) visit(partOf []int, order func(a, b int) int) []int {
	var list []int
	seen := make([]bool, len(d.blocks))
	var walk func(i int)
	walk = func(i int) {
		if seen[i] {
			return
		}
		seen[i] = true
		if d.blocks[i].op == opPart {
			list = append(list, partOf[i])
			return
		}
		kids := slices.Clone(d.kids[i])
		slices.SortStableFunc(kids, order)
		for _, k := range kids {
			walk(k)
		}
	}
	walk(len(d.blocks) - 1)
	return list
}

// byWeight orders the components by weight, where each block divides its weight among its children (Minato, Ishiura and
// Yajima 1990). A component that occurs in many places comes early.
func (d *Diagram) byWeight(partOf []int) []int {
	weight := make([]float64, len(d.blocks))
	weight[len(weight)-1] = 1
	for i := len(d.blocks) - 1; i >= 0; i-- {
		for _, k := range d.kids[i] {
			weight[k] += weight[i] / float64(len(d.kids[i]))
		}
	}
	return d.visit(partOf, func(a, b int) int {
		switch {
		case weight[a] > weight[b]:
			return -1
		case weight[a] < weight[b]:
			return 1
		}
		return bits.Len(uint(a)) - bits.Len(uint(b))
	})
}

// mostSharedFirst orders the components so that the system decomposes early. Within a connected group of blocks, the
// most widely shared components come first, such as a bus that feeds all trains. The remaining connected groups are
// then ordered recursively. It returns nil if that takes too long.
func (d *Diagram) mostSharedFirst() []int {
	s := &sharing{d: d, placed: make([]bool, len(d.blocks)), seen: make([]int, len(d.blocks)), uses: make([]int, len(d.blocks)), owner: make([]int, len(d.blocks)), left: 1 << 22}
	s.order([]int{len(d.blocks) - 1})
	if s.left < 0 {
		return nil
	}
	index := make([]int, len(d.blocks)) // component index of each leaf block
	next := 0
	for i, n := range d.blocks {
		if n.op == opPart {
			index[i] = next
			next++
		}
	}
	for i, b := range s.list {
		s.list[i] = index[b]
	}
	return s.list
}

// sharing holds the state of mostSharedFirst, which orders variables by how many blocks share each component.
type sharing struct {
	d      *Diagram
	list   []int  // the components ordered so far, as block indices
	placed []bool // the component is in list
	seen   []int  // the last visit of each block
	visit  int
	uses   []int // number of blocks that share each component
	owner  []int // the first block that uses each component
	left   int   // steps left
}

// order appends the components under the given blocks to the variable order.
func (s *sharing) order(blocks []int) {
	for len(blocks) > 0 && s.left >= 0 {
		if b := blocks[0]; len(blocks) == 1 {
			if s.d.blocks[b].op == opPart {
				s.place(b)
				return
			}
			blocks = s.d.kids[b]
			continue
		}
		groups, shared := s.groups(blocks)
		if len(groups) != 1 {
			for _, g := range groups {
				s.order(g)
			}
			return
		}
		for _, part := range shared {
			s.place(part)
		}
		blocks = groups[0]
	}
}

func (s *sharing) place(part int) {
	if !s.placed[part] {
		s.placed[part] = true
		s.list = append(s.list, part)
	}
}

// groups splits the blocks into groups that are connected by shared components, ignoring components that are already in
// the variable order. It also returns the most widely shared components.
func (s *sharing) groups(blocks []int) (groups [][]int, shared []int) {
	leader := make([]int, len(blocks))
	find := func(i int) int {
		for leader[i] != i {
			leader[i] = leader[leader[i]]
			i = leader[i]
		}
		return i
	}
	var parts []int
	has := make([]bool, len(blocks))
	for i, b := range blocks {
		leader[i] = i
		s.visit++
		for _, part := range s.below(b, nil) {
			has[i] = true
			s.uses[part]++
			if s.uses[part] == 1 {
				s.owner[part] = i
				parts = append(parts, part)
			} else {
				leader[find(i)] = find(s.owner[part])
			}
		}
	}
	most := 0
	for _, part := range parts {
		if s.uses[part] > most {
			most, shared = s.uses[part], nil
		}
		if s.uses[part] == most {
			shared = append(shared, part)
		}
		s.uses[part] = 0
	}
	at := map[int]int{}
	for i, b := range blocks {
		if !has[i] {
			continue
		}
		g, ok := at[find(i)]
		if !ok {
			g = len(groups)
			at[find(i)] = g
			groups = append(groups, nil)
		}
		groups[g] = append(groups[g], b)
	}
	return groups, shared
}

// below appends to parts the components under block b that are not in the variable order yet, skipping those already
// seen in this traversal.
func (s *sharing) below(b int, parts []int) []int {
	s.left--
	if s.left < 0 || s.seen[b] == s.visit {
		return parts
	}
	s.seen[b] = s.visit
	if s.d.blocks[b].op == opPart && !s.placed[b] {
		return append(parts, b)
	}
	for _, k := range s.d.kids[b] {
		parts = s.below(k, parts)
	}
	return parts
}
