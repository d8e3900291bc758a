package reliability

import (
	"fmt"
	"math"
)

// bdd is a reduced ordered binary decision diagram (Bryant 1986) of a system's structure function. Node 0 is "down" and
// node 1 is "up". Every other node tests the component at its level and follows its down or up edge. Children precede
// their parents in nodes.
type bdd struct {
	nodeTable
	cache []iteEntry
	steps int // at most stepsPerNode times the limit
}

// nodeTable stores each node of a decision diagram once. Nodes 0 and 1 are the terminals.
type nodeTable struct {
	nodes  []decision
	unique []int32 // open-addressing hash table of nodes; 0 marks a free slot
	limit  int     // maximum number of nodes
	full   bool    // a limit was reached, so later results are invalid
}

// decision is a node of a bdd.
type decision struct{ level, down, up int32 }

// iteEntry caches a result of ite.
type iteEntry struct{ f, g, h, result int32 }

const (
	isDown   = int32(0)
	isUp     = int32(1)
	terminal = math.MaxInt32 // the level of the two terminal nodes

	stepsPerNode = 32 // steps allowed per node of the limit
)

func newBDD(limit int) *bdd {
	return &bdd{nodeTable: newNodeTable(limit, 1<<8), cache: make([]iteEntry, 1<<8)}
}

// newNodeTable returns a table with only the terminals. slots must be a power of two.
func newNodeTable(limit, slots int) nodeTable {
	return nodeTable{nodes: []decision{{level: terminal}, {level: terminal}}, unique: make([]int32, slots), limit: limit}
}

func hash3(a, b, c int32) uint64 {
	h := uint64(uint32(a))*0x9e3779b97f4a7c15 ^ uint64(uint32(b))*0xc2b2ae3d27d4eb4f ^ uint64(uint32(c))*0x165667b19e3779f9
	h ^= h >> 29
	h *= 0xbf58476d1ce4e5b9
	return h ^ h>>32
}

// node returns the unique node with the given level and children.
func (b *bdd) node(level, down, up int32) int32 {
	if down == up {
		return down
	}
	id := b.intern(decision{level, down, up})
	if len(b.cache) < len(b.unique) {
		b.cache = make([]iteEntry, len(b.unique))
	}
	return id
}

// intern returns the index of a node, and adds the node if it is new. It returns 0 if there is no room for it.
func (t *nodeTable) intern(n decision) int32 {
	mask := uint64(len(t.unique) - 1)
	i := hash3(n.level, n.down, n.up) & mask
	for ; t.unique[i] != 0; i = (i + 1) & mask {
		if t.nodes[t.unique[i]] == n {
			return t.unique[i]
		}
	}
	if len(t.nodes) >= t.limit {
		t.full = true
		return 0
	}
	id := int32(len(t.nodes))
	t.nodes = append(t.nodes, n)
	t.unique[i] = id
	if 2*len(t.nodes) > len(t.unique) {
		t.rehash(2 * len(t.unique))
	}
	return id
}

// rehash rebuilds the hash table with the given number of slots.
func (t *nodeTable) rehash(slots int) {
	t.unique = make([]int32, slots)
	mask := uint64(slots - 1)
	for id := 2; id < len(t.nodes); id++ {
		n := t.nodes[id]
		i := hash3(n.level, n.down, n.up) & mask
		for t.unique[i] != 0 {
			i = (i + 1) & mask
		}
		t.unique[i] = int32(id)
	}
}

// decided handles the trivial cases of "if f then g else h". Otherwise it returns -1 and simplified g and h.
func decided(f, g, h int32) (r, then, other int32) {
	switch {
	case f == isUp:
		return g, g, h
	case f == isDown:
		return h, g, h
	case g == h:
		return g, g, h
	case g == isUp && h == isDown:
		return f, g, h
	case f == g:
		g = isUp
	case f == h:
		h = isDown
	}
	return -1, g, h
}

// ite returns "if f then g else h".
func (b *bdd) ite(f, g, h int32) int32 {
	r, g, h := decided(f, g, h)
	if r >= 0 {
		return r
	}
	if g == isUp && h > f || h == isDown && g < f && g > isUp { // AND and OR commute, so normalize the operand order
		if g == isUp {
			f, h = h, f
		} else {
			f, g = g, f
		}
	}
	entry := hash3(f, g, h) & uint64(len(b.cache)-1)
	if e := b.cache[entry]; e.f == f && e.g == g && e.h == h && f != 0 {
		return e.result
	}
	b.steps++
	if b.steps > stepsPerNode*b.limit {
		b.full = true
	}
	if b.full {
		return isDown
	}
	top := min(b.nodes[f].level, b.nodes[g].level, b.nodes[h].level)
	down := b.ite(b.below(f, top, false), b.below(g, top, false), b.below(h, top, false))
	up := b.ite(b.below(f, top, true), b.below(g, top, true), b.below(h, top, true))
	result := b.node(top, down, up)
	if !b.full {
		b.cache[hash3(f, g, h)&uint64(len(b.cache)-1)] = iteEntry{f, g, h, result}
	}
	return result
}

// below returns the cofactor of f with the component at level set to down or up.
func (b *bdd) below(f, level int32, up bool) int32 {
	switch n := b.nodes[f]; {
	case n.level != level:
		return f
	case up:
		return n.up
	default:
		return n.down
	}
}

func (b *bdd) and(f, g int32) int32 { return b.ite(f, g, isDown) }
func (b *bdd) or(f, g int32) int32  { return b.ite(f, isUp, g) }
func (b *bdd) not(f int32) int32    { return b.ite(f, isDown, isUp) }

// sizeError is the error for a system whose decision diagram is too large.
type sizeError struct{ parts, limit int }

func (e sizeError) Error() string {
	return fmt.Sprintf("reliability: the decision diagram of %d components has more than %d nodes, which is too many: split the system, or simulate it", e.parts, e.limit)
}

// ErrTooLarge matches, with errors.Is, the error for a system whose decision diagram has too many nodes. Such a system can
// still be simulated with [Diagram.Works].
var ErrTooLarge error = sizeError{}

// Is reports whether target is ErrTooLarge.
func (sizeError) Is(target error) bool { return target == ErrTooLarge }
