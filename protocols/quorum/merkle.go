package quorum

import "math/bits"

// tree is the Merkle tree of a range. Node 1 is the root, 2i and 2i+1 are the children of i, and the second half are
// the leaves. A leaf is the XOR of its entries' hashes, so changing one entry takes one step.
//
// The numbering continues below the leaves, where each level splits the keys by one more bit of their hashes. Those
// nodes are not stored, but computed on demand.
type tree []uint64

func newTree(leaves int) tree { return make(tree, 2*leaves) }

// leaf returns the node of a leaf.
func (t tree) leaf(i int) int { return len(t)/2 + i }

// change applies the XOR of an entry's old and new hashes to its leaf, and updates the path to the root.
func (t tree) change(leaf int, difference uint64) {
	i := t.leaf(leaf)
	t[i] ^= difference
	for i /= 2; i >= 1; i /= 2 {
		t[i] = mix(mix(t[2*i]) + t[2*i+1])
	}
}

// rehash updates the Merkle tree when the versions of entry e are about to change.
func (r *replica) rehash(page int, e Entry, versions []Version) {
	if r.trees == nil || page >= r.ranges*r.leaves {
		return
	}
	r.trees[page/r.leaves].change(page%r.leaves, hashVersions(e.Key, e.Versions)^hashVersions(e.Key, versions))
}

// belowLeaf returns how many levels a node is below the leaves: 0 for a leaf, and less for an inner node.
func (r *replica) belowLeaf(index int) int { return bits.Len(uint(index)) - bits.Len(uint(r.leaves)) }

// node returns a node of a range's tree, with this server's hash.
func (r *replica) node(span, index int) Node {
	n := Node{Range: span, Index: index}
	if r.belowLeaf(index) <= 0 {
		n.Hash = r.trees[span][index]
		return n
	}
	for _, e := range r.entriesUnder(span, index) {
		n.Hash ^= hashVersions(e.Key, e.Versions)
	}
	return n
}

// entriesUnder returns the keys and versions of a leaf, or of a node below a leaf.
func (r *replica) entriesUnder(span, index int) []Entry {
	depth := r.belowLeaf(index)
	leaf := index>>depth - r.leaves
	path := uint64(index) % (1 << depth)
	var entries []Entry
	for _, e := range r.pages[r.page(place{span, leaf})].entries {
		prefix := hashString(e.Key) >> (64 - depth) // the high bits, since the low ones chose the leaf
		if prefix == path && len(e.Versions) > 0 {
			entries = append(entries, Entry{Key: e.Key, Versions: e.Versions})
		}
	}
	return entries
}

// hashVersions hashes a key's versions. It returns 0 if there are none.
func hashVersions(key string, versions []Version) uint64 {
	if len(versions) == 0 {
		return 0
	}
	h := hashString(key)
	for _, v := range versions {
		for _, x := range [...]uint64{hashString(v.Value), uint64(v.Stamp.Time), v.Stamp.Count, uint64(v.Stamp.Writer),
			uint64(v.Dot.Node), v.Dot.N, flag(v.Deleted)} {
			h = mix(h ^ x)
		}
	}
	return h
}

func flag(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
