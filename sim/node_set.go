package sim

import "slices"

// nodeSet is a bit set of nodes. The zero value is empty. A hunt makes two sets for each fault of the network, so one that has
// only the first 64 nodes allocates nothing.
type nodeSet struct {
	first uint64
	rest  []uint64 // the later words, up to the last that is not 0
	isAll bool
}

func (s *nodeSet) add(id NodeID) {
	word := int(id>>6) - 1
	if word < 0 {
		s.first |= 1 << (id & 63)
		return
	}
	if missing := word + 1 - len(s.rest); missing > 0 {
		s.rest = append(s.rest, make([]uint64, missing)...)
	}
	s.rest[word] |= 1 << (id & 63)
}

func (s *nodeSet) has(id NodeID) bool {
	word := int(id>>6) - 1
	if word < 0 {
		return s.first>>(id&63)&1 != 0
	}
	return word < len(s.rest) && s.rest[word]>>(id&63)&1 != 0
}

// clone returns an independent copy.
func (s nodeSet) clone() nodeSet {
	s.rest = slices.Clone(s.rest)
	return s
}

// setOf returns the set of the listed nodes. It panics if one of them does not exist.
func (w *World) setOf(ids []NodeID) (s nodeSet) {
	for _, id := range ids {
		w.requireNode(id)
		s.add(id)
	}
	return s
}

// setOrAll is like setOf, but for a nil list it returns a set that matches all nodes.
func (w *World) setOrAll(ids []NodeID) nodeSet {
	if ids == nil {
		return nodeSet{isAll: true}
	}
	return w.setOf(ids)
}

// matches reports whether a set from setOrAll contains a node.
func (s *nodeSet) matches(id NodeID) bool { return s.isAll || s.has(id) }
