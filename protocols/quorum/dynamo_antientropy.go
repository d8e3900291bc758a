package quorum

import (
	"math/bits"
	"slices"

	"lightcone/sim"
)

// beginSync starts a round of anti-entropy, and sets the timer for the next. It picks a random server, and sends it the
// roots of the Merkle trees of all key ranges that both store.
func (p *Dynamo) beginSync(env *sim.Env) {
	env.After(p.cfg.SyncEvery, compare{})
	if p.servers == 1 {
		return
	}
	peer := sim.NodeID(env.Rand().IntN(p.servers - 1))
	if peer >= p.id { // skip this server
		peer++
	}
	var roots []Node
	for keyRange := range p.ranges {
		if p.isReplicaOf(keyRange, p.id) && p.isReplicaOf(keyRange, peer) {
			roots = append(roots, Node{keyRange, rootIndex, p.trees[keyRange][rootIndex]})
		}
	}
	if len(roots) == 0 { // on a large ring, most servers share no range
		return
	}
	p.Syncs++
	p.sendNodes(env, peer, roots)
}

// isReplicaOf reports whether a server is a replica of a key range: one of the first N in its preference list.
func (p *Dynamo) isReplicaOf(keyRange int, id sim.NodeID) bool {
	return p.position(keyRange, id) < p.cfg.Quorums.Size()
}

// sendNodes sends Merkle tree nodes for comparison, if there are any.
func (p *Dynamo) sendNodes(env *sim.Env, to sim.NodeID, nodes []Node) {
	if len(nodes) > 0 {
		p.Compared += len(nodes)
		env.Send(to, Compare{nodes})
	}
}

// onCompare compares another server's Merkle tree nodes with the local ones. For a node that differs, it replies with
// the hashes of the two children or, if the node has few entries, with the entries (Dynamo, section 4.7).
func (p *Dynamo) onCompare(env *sim.Env, from sim.NodeID, m Compare) {
	var children, leaves []Node
	for _, n := range m.Nodes {
		switch {
		case p.node(n.Range, n.Index) == n: // the subtrees are equal
		case p.isSentWhole(n):
			leaves = append(leaves, n)
		default:
			children = append(children, p.node(n.Range, 2*n.Index), p.node(n.Range, 2*n.Index+1))
		}
	}
	p.sendNodes(env, from, children)
	if len(leaves) > 0 {
		// Answer asks the other server to send its newer entries in return.
		p.sendEntries(env, from, Fill{Leaves: leaves, Entries: p.entriesOf(leaves), Answer: true})
	}
}

// maxWholeLeaf is the most entries that a leaf may have and still be sent whole.
const maxWholeLeaf = 16

// isSentWhole reports whether anti-entropy sends the entries under a Merkle tree node that differs, and descends no
// further. That is so for a small leaf. A large leaf is split into virtual nodes below it, until the keys that differ
// stand alone. Otherwise every write in flight would cost a fixed share of the store.
func (p *Dynamo) isSentWhole(n Node) bool {
	switch depth := p.depthBelowLeaves(n.Index); {
	case depth < 0: // an inner node
		return false
	case depth == 0:
		return len(p.entriesUnder(n.Range, n.Index)) <= maxWholeLeaf
	}
	return len(p.entriesUnder(n.Range, n.Index)) <= 1
}

// entriesOf returns the local entries under the given Merkle tree nodes.
func (p *Dynamo) entriesOf(leaves []Node) []Entry {
	var entries []Entry
	for _, n := range leaves {
		entries = append(entries, p.entriesUnder(n.Range, n.Index)...)
	}
	return entries
}

// sendEntries sends the entries of an anti-entropy exchange, and counts them.
func (p *Dynamo) sendEntries(env *sim.Env, to sim.NodeID, m Fill) {
	p.Exchanged += len(m.Entries)
	env.Send(to, m)
}

// onFill merges the entries that anti-entropy has sent. If the sender asks for an answer, it sends back the local
// entries that still differ after the merge, which are therefore newer.
func (p *Dynamo) onFill(env *sim.Env, from sim.NodeID, m Fill) {
	for _, e := range m.Entries {
		p.observeStamps(e.Versions)
		if p.store(p.pageOf(e.Key), e.Key, p.unlessExpired(env, e.Key, e.Versions)) {
			p.Mended++
			p.record(event{what: mended}) // for the coverage check that anti-entropy has repaired a replica
		}
	}
	if !m.Answer {
		return
	}
	newer := slices.DeleteFunc(p.entriesOf(m.Leaves), func(mine Entry) bool {
		i := slices.IndexFunc(m.Entries, func(theirs Entry) bool { return theirs.Key == mine.Key })
		return i >= 0 && equal(m.Entries[i].Versions, mine.Versions)
	})
	if len(newer) > 0 {
		p.sendEntries(env, from, Fill{Entries: newer})
	}
}

// tree is the Merkle tree of a range. Node 1 is the root, 2i and 2i+1 are the children of i, and the second half are
// the leaves. A leaf is the XOR of its entries' hashes, so changing one entry takes one step.
//
// The numbering continues below the leaves, where each level splits the keys by one more bit of their hashes. Those
// nodes are not stored, but computed on demand.
type tree []uint64

// rootIndex is the index of the root in a tree.
const rootIndex = 1

// newTree returns a tree for an empty range. Index 0 is unused.
func newTree(leaves int) tree { return make(tree, 2*leaves) }

// leaf returns the index in the tree of the leaf with number i.
func (t tree) leaf(i int) int { return len(t)/2 + i }

// change applies the XOR of an entry's old and new hashes to its leaf, and updates the path to the root.
func (t tree) change(leaf int, difference uint64) {
	i := t.leaf(leaf)
	t[i] ^= difference
	for i /= 2; i >= rootIndex; i /= 2 {
		t[i] = mix(mix(t[2*i]) + t[2*i+1])
	}
}

// rehash updates the Merkle tree when the versions of entry e are about to change to the given ones. Each page of keys
// is one leaf of its key range's tree. Hints are in no tree.
func (r *replica) rehash(page int, e Entry, versions []Version) {
	if r.trees == nil || r.isHintPage(page) { // without anti-entropy, there are no trees
		return
	}
	keyRange := page / r.leaves
	leaf := page % r.leaves
	difference := hashVersions(e.Key, e.Versions) ^ hashVersions(e.Key, versions)
	r.trees[keyRange].change(leaf, difference)
}

// depthBelowLeaves returns how many levels a node is below the leaves: 0 for a leaf, and less for an inner node.
func (r *replica) depthBelowLeaves(index int) int {
	return bits.Len(uint(index)) - bits.Len(uint(r.leaves))
}

// node returns a node of a range's Merkle tree, with this server's hash. The hash of a node below the leaves is not
// stored, but computed from its entries.
func (r *replica) node(keyRange, index int) Node {
	n := Node{Range: keyRange, Index: index}
	if r.depthBelowLeaves(index) <= 0 {
		n.Hash = r.trees[keyRange][index]
		return n
	}
	for _, e := range r.entriesUnder(keyRange, index) {
		n.Hash ^= hashVersions(e.Key, e.Versions)
	}
	return n
}

// entriesUnder returns the keys and versions of a leaf, or of a node below a leaf. The index of a node that is depth
// levels below a leaf is the leaf's index followed by depth bits. The node has the leaf's keys whose hashes begin with
// those bits.
func (r *replica) entriesUnder(keyRange, index int) []Entry {
	depth := r.depthBelowLeaves(index)
	leaf := index>>depth - r.leaves
	path := uint64(index) % (1 << depth)
	var entries []Entry
	for _, e := range r.pages[r.page(place{keyRange, leaf})].entries {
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
			uint64(v.Dot.Node), v.Dot.N, boolToBit(v.Deleted)} {
			h = mix(h ^ x)
		}
	}
	return h
}

func boolToBit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}
