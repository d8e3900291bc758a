package reliability

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// Set is a minimal cut set or a minimal path set. The system is down if all components of a cut set are down, and up if
// all components of a path set are up. No component can be removed from a minimal set.
type Set struct {
	Parts       []int   // indices into Diagram.Parts, ascending
	Probability float64 // probability that all are down (cut set) or all are up (path set)
}

// Sets holds the minimal cut sets or path sets of a diagram.
type Sets struct {
	Sets    []Set     // smallest first, then most likely first; at most the requested number
	Count   float64   // total number of sets; exact up to 2^53
	Orders  []float64 // number of sets of size 0, 1, 2 ...; may be truncated if there are very many
	Largest int       // size of the largest set in Sets
}

// CutSets returns up to limit minimal cut sets.
func (d *Diagram) CutSets(limit int) (Sets, error) { return d.CutSetsUpTo(len(d.parts), limit) }

// CutSetsUpTo returns up to limit minimal cut sets with at most order components.
func (d *Diagram) CutSetsUpTo(order, limit int) (Sets, error) { return d.minimal(isDown, order, limit) }

// PathSets returns up to limit minimal path sets.
func (d *Diagram) PathSets(limit int) (Sets, error) { return d.PathSetsUpTo(len(d.parts), limit) }

// PathSetsUpTo returns up to limit minimal path sets with at most order components.
func (d *Diagram) PathSetsUpTo(order, limit int) (Sets, error) { return d.minimal(isUp, order, limit) }

func (d *Diagram) minimal(goal int32, order, limit int) (Sets, error) {
	s, err := d.Solve()
	if err != nil {
		return Sets{}, err
	}
	return s.minimal(goal, order, limit)
}

// MostCuts is the maximum number of cut sets that MinCutBound handles.
const MostCuts = 1 << 20

// MinCutBound returns an upper bound on the unavailability: 1 - product(1 - Q(cut)) over all minimal cut sets (Esary
// and Proschan 1963). The bound is tight if components are mostly up. It returns an error if there are more than
// MostCuts cut sets.
func (d *Diagram) MinCutBound() (float64, error) {
	s, err := d.Solve()
	if err != nil {
		return 0, err
	}
	return s.MinCutBound()
}

// bound computes the min-cut upper bound over s.Sets.
func (s Sets) bound() float64 {
	sum := 0.
	for _, cut := range slices.Backward(s.Sets) { // add the small terms first
		sum += log1p(-cut.Probability)
	}
	return -expm1(sum)
}

// RareEvents returns the rare-event approximation: the sum of the probabilities of all minimal cut sets. It is larger
// than MinCutBound, but works for any number of sets.
func (d *Diagram) RareEvents() (float64, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return 0, err
	}
	if err := c.wantMonotone("minimal sets"); err != nil {
		return 0, err
	}
	f, root, err := c.families(isDown)
	if err != nil {
		return 0, err
	}
	return f.fold(func(level int32) float64 { return f.of[level] })[root], nil
}

// SinglePoints returns the single points of failure, as indices into Parts.
func (d *Diagram) SinglePoints() []int {
	if d.err != nil {
		return nil
	}
	up := make([]bool, len(d.parts))
	for i := range up {
		up[i] = true
	}
	if !d.Works(up) {
		return nil
	}
	var list []int
	for i := range up {
		up[i] = false
		if !d.Works(up) {
			list = append(list, i)
		}
		up[i] = true
	}
	return list
}

// families is a zero-suppressed decision diagram (Minato 1993) of families of component sets. Node 0 is the empty
// family, and node 1 contains only the empty set. Any other node contains the sets of its "without" child, plus the
// sets of its "with" child, each extended by the component at the node's level.
type families struct {
	nodeTable
	cache []difference
	steps int
	part  []int
	of    []float64 // probability of the component at each level
}

// with and without name the children of a node in families.
func (n decision) with() int32    { return n.down }
func (n decision) without() int32 { return n.up }

// difference caches a result of minus.
type difference struct{ a, b, result int32 }

const (
	noSets = int32(0) // the empty family
	empty  = int32(1) // the family that contains only the empty set

	maxFamilies     = 1 << 22 // nodes
	maxSubtractions = 1 << 24 // steps
)

// families returns the minimal sets of components that force the system to goal, either down or up (Rauzy 1993, section
// 3).
func (c *decisions) families(goal int32) (*families, int32, error) {
	f := &families{nodeTable: newNodeTable(maxFamilies, 1<<10), cache: make([]difference, 1<<10), part: c.part, of: c.q}
	if goal == isUp {
		f.of = c.p
	}
	of := make([]int32, len(c.nodes)) // the minimal sets of each node
	of[goal] = empty
	for i := 2; i < len(c.nodes) && !f.full; i++ {
		n := c.nodes[i]
		with, without := of[n.down], of[n.up]
		if goal == isUp {
			with, without = without, with
		}
		of[i] = f.node(n.level, without, f.minus(with, without))
	}
	if f.full {
		return nil, 0, fmt.Errorf("reliability: the minimal sets of %d components exceed the decision diagram's limit of %d nodes and %d steps", len(c.parts), maxFamilies, maxSubtractions)
	}
	return f, of[c.root], nil
}

func (f *families) node(level, without, with int32) int32 {
	if with == noSets {
		return without
	}
	id := f.intern(decision{level: level, down: with, up: without})
	if len(f.cache) < len(f.unique) {
		f.growCache()
	}
	return id
}

func (f *families) growCache() {
	old := f.cache
	f.cache = make([]difference, 2*len(old))
	for _, d := range old {
		f.cache[hash2(d.a, d.b)&uint64(len(f.cache)-1)] = d
	}
}

// minus returns the sets of a that contain no set of b.
func (f *families) minus(a, b int32) int32 {
	switch {
	case a == noSets || b == empty || a == b:
		return noSets
	case b == noSets || a == empty:
		return a
	}
	key := hash2(a, b)
	if d := f.cache[key&uint64(len(f.cache)-1)]; d.a == a && d.b == b {
		return d.result
	}
	f.steps++
	if f.full || f.steps > maxSubtractions {
		f.full = true
		return noSets
	}
	var r int32
	switch x, y := f.nodes[a], f.nodes[b]; {
	case x.level < y.level:
		r = f.node(x.level, f.minus(x.without(), b), f.minus(x.with(), b))
	case x.level > y.level:
		r = f.minus(a, y.without())
	default:
		r = f.node(x.level, f.minus(x.without(), y.without()), f.minus(f.minus(x.with(), y.with()), y.without()))
	}
	f.cache[key&uint64(len(f.cache)-1)] = difference{a, b, r}
	return r
}

// fold returns, for each node, the sum over its sets of the product of their components' weights.
func (f *families) fold(weight func(level int32) float64) []float64 {
	sum := make([]float64, len(f.nodes))
	sum[empty] = 1
	for i := 2; i < len(f.nodes); i++ {
		n := f.nodes[i]
		sum[i] = sum[n.without()] + float64(weight(n.level)*sum[n.with()])
	}
	return sum
}

// list returns the smallest sets.
func (f *families) list(root int32, order, limit int) Sets {
	const (
		maxWork   = 1 << 25 // total entries in the tables of counts by size
		maxSorted = 1 << 16 // sets of one size that are sorted by probability
	)
	s := Sets{Count: f.fold(func(int32) float64 { return 1 })[root]}
	var tables [][]float64 // tables[k][n] is the number of sets of size k under node n
	total := 0.
	for k := 0; k <= min(order, len(f.part)) && total < s.Count && len(f.nodes)*k <= maxWork; k++ {
		table := make([]float64, len(f.nodes))
		if k == 0 {
			table[empty] = 1
		}
		for i := 2; i < len(f.nodes); i++ {
			n := f.nodes[i]
			table[i] = table[n.without()]
			if k > 0 {
				table[i] += tables[k-1][n.with()]
			}
		}
		tables = append(tables, table)
		count := table[root]
		s.Orders = append(s.Orders, count)
		total += count
		if room := limit - len(s.Sets); room > 0 && count > 0 {
			most := room
			if count <= maxSorted {
				most = maxSorted
			}
			sets := f.ofOrder(tables, root, k, most)
			slices.SortStableFunc(sets, moreLikely)
			s.Sets = append(s.Sets, sets[:min(room, len(sets))]...)
			s.Largest = k
		}
	}
	return s
}

// moreLikely orders sets by decreasing probability, ignoring rounding error, and then by their components.
func moreLikely(a, b Set) int {
	return cmp.Or(cmp.Compare(nineDigits(b.Probability), nineDigits(a.Probability)), slices.Compare(a.Parts, b.Parts))
}

// nineDigits rounds x to about nine digits, so that values that differ only by rounding error compare equal.
func nineDigits(x float64) float64 {
	fraction, exponent := math.Frexp(x)
	return math.Ldexp(math.Round(float64(fraction*(1<<30))), exponent)
}

// ofOrder returns up to limit sets of size k.
func (f *families) ofOrder(tables [][]float64, root int32, k, limit int) []Set {
	var list []Set
	var levels []int32
	var walk func(id int32, k int)
	walk = func(id int32, k int) {
		if len(list) == limit || tables[k][id] == 0 {
			return
		}
		if id == empty {
			list = append(list, f.set(levels))
			return
		}
		n := f.nodes[id]
		if k > 0 {
			levels = append(levels, n.level)
			walk(n.with(), k-1)
			levels = levels[:len(levels)-1]
		}
		walk(n.without(), k)
	}
	walk(root, k)
	return list
}

func (f *families) set(levels []int32) Set {
	s := Set{Probability: 1, Parts: make([]int, len(levels))}
	for i, l := range levels {
		s.Parts[i] = f.part[l]
		s.Probability = float64(s.Probability * f.of[l])
	}
	slices.Sort(s.Parts)
	return s
}
