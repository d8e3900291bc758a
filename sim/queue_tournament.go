package sim

import "math/bits"

// tournament is a winner tree (Knuth, The Art of Computer Programming, volume 3, section 5.4.1). nodes[size+s] is the
// key of slot s, or noKey if the slot has none. nodes[i] is the smaller of nodes[2i] and nodes[2i+1], so nodes[1] is
// the minimum. Changing a leaf replays the matches on its path to the root, with no branch that depends on the winner.
type tournament struct {
	nodes []key
	size  uint32 // the number of leaves, a power of two
}

// grow makes room for at least n leaves, and rebuilds the tree from the leaves up.
func (t *tournament) grow(n int) {
	if n <= int(t.size) {
		return
	}
	old := t.leaves()
	size := uint32(4)
	for int(size) < n {
		size *= 2
	}
	t.size = size
	t.nodes = make([]key, 2*size)
	copy(t.nodes[size:], old)
	for i := int(size) + len(old); i < len(t.nodes); i++ {
		t.nodes[i] = noKey
	}
	for i := size - 1; i > 0; i-- {
		t.nodes[i] = t.nodes[2*i]
		if less(t.nodes[2*i+1], t.nodes[2*i]) {
			t.nodes[i] = t.nodes[2*i+1]
		}
	}
}

// leaves returns the key of each slot, or noKey for a slot that is not queued.
func (t *tournament) leaves() []key { return t.nodes[t.size:] }

func (t *tournament) clone() tournament {
	return tournament{nodes: append([]key(nil), t.nodes...), size: t.size}
}

// set stores the key k in leaf s and recomputes the minimums on the path to the root. It compares only times, which
// keeps the dependency between successive levels to two instructions. At a tie, replayMatches takes over and compares
// ranks too.
func (t *tournament) set(s uint32, k key) {
	nodes := t.nodes
	i := uint(t.size + s)
	for ; i > 1; i >>= 1 {
		nodes[i] = k
		sibling := nodes[i^1]
		if sibling.time == k.time {
			replayMatches(nodes, i, k)
			return
		}
		if sibling.time < k.time {
			k = sibling
		}
	}
	nodes[1] = k
}

// replayMatches recomputes the minimums on the path from tree node i, whose key is k, to the root. It compares both times and
// ranks.
func replayMatches(nodes []key, i uint, k key) {
	for i > 1 {
		sibling := nodes[i^1]
		// Subtract the keys as 128-bit numbers. The borrow is less(sibling, k), without its branches.
		_, borrow := bits.Sub64(sibling.rank, k.rank, 0)
		_, borrow = bits.Sub64(sibling.time, k.time, borrow)
		if borrow != 0 {
			k = sibling
		}
		i >>= 1
		nodes[i] = k
	}
}

// remove empties the leaf of slot s.
func (t *tournament) remove(s uint32) {
	t.nodes[t.size+s] = noKey
	replayMatches(t.nodes, uint(t.size+s), noKey) // set would gain nothing, because empty leaves tie
}
