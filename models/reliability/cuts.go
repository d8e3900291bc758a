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

// bound computes the min-cut upper bound over the sets of a node, without listing them.
func (f *families) bound(root int32) float64 {
	sums := f.fold(func(level int32) float64 { return f.of[level] })
	var logUp func(id int32, prefix float64) float64
	logUp = func(id int32, prefix float64) float64 {
		const linear = 1e-16 // below this, log(1 - x) is -x
		switch total := float64(prefix * sums[id]); {
		case total < linear:
			return -total
		case id == empty:
			return log1p(-prefix)
		}
		n := f.nodes[id]
		return logUp(n.without(), prefix) + logUp(n.with(), float64(prefix*f.of[n.level]))
	}
	return -expm1(logUp(root, 1))
}

// RareEvents returns the rare-event approximation: the sum of the probabilities of all minimal cut sets. It is larger
// than MinCutBound, but works for any number of sets.
func (d *Diagram) RareEvents() (float64, error) {
	c, err := d.compileInFull(maxNodes)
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
	s := newSoleFailures(d)
	if !s.systemWorks() {
		return nil
	}
	var list []int
	isSingle := make([]bool, len(d.parts))
	for i, first := range firstMembers(d.pools(), len(d.parts)) {
		if first == i {
			isSingle[i] = s.stopsSystem(i)
		}
		if isSingle[first] {
			list = append(list, i)
		}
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
		maxWork   = 1 << 25 // total entries in the tables by size
		maxSorted = 1 << 16 // up to this many sets of one size, equally likely ones are in the order of their components
	)
	s := Sets{Count: f.fold(func(int32) float64 { return 1 })[root]}
	if len(f.nodes)*f.smallest(root) > maxWork {
		return s
	}
	var counts []float64      // the number of sets of the latest size under each node
	var likeliest [][]float64 // likeliest[k][n] is the highest probability of a set of size k under node n, or noSet
	total := 0.
	for k := 0; k <= min(order, len(f.part)) && total < s.Count && len(f.nodes)*k <= maxWork; k++ {
		counts = f.nextCounts(counts)
		count := counts[root]
		s.Orders = append(s.Orders, count)
		total += count
		room := limit - len(s.Sets)
		if room <= 0 {
			continue
		}
		likeliest = append(likeliest, f.nextLikeliest(likeliest))
		if count > 0 {
			most := room
			if count <= maxSorted {
				most = maxSorted
			}
			sets := f.ofOrder(likeliest, root, k, most)
			s.Sets = append(s.Sets, sets[:min(room, len(sets))]...)
			s.Largest = k
		}
	}
	return s
}

// smallest returns the size of the smallest set under a node.
func (f *families) smallest(root int32) int {
	size := make([]int, len(f.nodes))
	size[noSets] = len(f.part)
	for i := 2; i < len(f.nodes); i++ {
		size[i] = min(size[f.nodes[i].without()], 1+size[f.nodes[i].with()])
	}
	return size[root]
}

// nextCounts returns the number of sets of some size under each node, given the numbers for the size before, or nil.
func (f *families) nextCounts(before []float64) []float64 {
	counts := make([]float64, len(f.nodes))
	if before == nil {
		counts[empty] = 1
	}
	for i := 2; i < len(f.nodes); i++ {
		counts[i] = counts[f.nodes[i].without()]
		if before != nil {
			counts[i] += before[f.nodes[i].with()]
		}
	}
	return counts
}

// noSet stands for the probability of the likeliest set if there is none. A set may have the probability 0.
const noSet = -1

// nextLikeliest returns the highest probability of a set of some size under each node, given those for all smaller sizes.
func (f *families) nextLikeliest(smaller [][]float64) []float64 {
	k := len(smaller)
	best := slices.Repeat([]float64{noSet}, len(f.nodes))
	if k == 0 {
		best[empty] = 1
	}
	for i := 2; i < len(f.nodes); i++ {
		n := f.nodes[i]
		best[i] = best[n.without()]
		if k > 0 && smaller[k-1][n.with()] != noSet {
			best[i] = max(best[i], float64(f.of[n.level]*smaller[k-1][n.with()]))
		}
	}
	return best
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

// ofOrder returns the likeliest sets of size k, up to limit of them, in order. It skips the nodes under which no set is
// likelier than those that it has.
func (f *families) ofOrder(likeliest [][]float64, root int32, k, limit int) []Set {
	var list []Set
	toBeat := float64(noSet)
	keepBest := func() {
		slices.SortStableFunc(list, moreLikely)
		if len(list) >= limit {
			list = list[:limit]
			toBeat = nineDigits(list[limit-1].Probability)
		}
	}
	var levels []int32
	var walk func(id int32, k int, prefix float64)
	walk = func(id int32, k int, prefix float64) {
		if k < 0 || likeliest[k][id] == noSet || nineDigits(float64(prefix*likeliest[k][id])) <= toBeat {
			return
		}
		if id == empty {
			list = append(list, f.set(levels))
			if len(list)/2 >= limit {
				keepBest()
			}
			return
		}
		n := f.nodes[id]
		with := float64(prefix * f.of[n.level])
		// The likelier branch comes first, so that the other can often be skipped.
		isWithoutFirst := k == 0 || nineDigits(float64(prefix*likeliest[k][n.without()])) > nineDigits(float64(with*likeliest[k-1][n.with()]))
		if isWithoutFirst {
			walk(n.without(), k, prefix)
		}
		levels = append(levels, n.level)
		walk(n.with(), k-1, with)
		levels = levels[:len(levels)-1]
		if !isWithoutFirst {
			walk(n.without(), k, prefix)
		}
	}
	walk(root, k, 1)
	keepBest()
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
