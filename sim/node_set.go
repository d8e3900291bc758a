package sim

// nodeSet is a bit set of nodes.
type nodeSet []uint64

// newNodeSet returns an empty set with room for the given number of nodes.
func newNodeSet(nodes int) nodeSet { return make(nodeSet, (nodes+63)/64) }

func (s nodeSet) add(id NodeID) { s[id>>6] |= 1 << (id & 63) }

func (s nodeSet) has(id NodeID) bool { return s[id>>6]>>(id&63)&1 != 0 }

// setOf returns the set of the listed nodes. It panics if one of them does not exist.
func (w *World) setOf(ids []NodeID) nodeSet {
	s := newNodeSet(len(w.nodes))
	for _, id := range ids {
		w.requireNode(id)
		s.add(id)
	}
	return s
}

// setOrAll returns the set of the listed nodes. A nil list gives a nil set, which means all nodes.
func (w *World) setOrAll(ids []NodeID) nodeSet {
	if ids == nil {
		return nil
	}
	return w.setOf(ids)
}

// matches reports whether the set contains a node. A nil set contains every node.
func (s nodeSet) matches(id NodeID) bool { return s == nil || s.has(id) }
