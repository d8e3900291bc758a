package sim

import (
	"cmp"
	"reflect"
	"slices"
	"sort"
)

// A span is a range of addresses. Spans of different allocations never overlap, so where those lie has no effect.
type span struct{ start, end uintptr }

func (a span) overlaps(b span) bool { return a.start < b.end && b.start < a.end }

// spanOf returns the memory that a pointer, slice or map refers to. The spare capacity of a slice is not part of it, so a
// sender may append to a log of which it has sent a slice.
func spanOf(reference reflect.Value) span {
	first := spanOfElement(reference, 0)
	last := spanOfElement(reference, elementsOf(reference)-1)
	return span{first.start, last.end}
}

// spanOfElement returns the memory of the i-th element that a reference refers to. A map has only the address that identifies it.
func spanOfElement(reference reflect.Value, i int) span {
	size := uintptr(1)
	if reference.Kind() != reflect.Map {
		size = reference.Type().Elem().Size()
	}
	start := reference.Pointer() + uintptr(i)*size
	return span{start, start + size}
}

// elementsOf returns the length of a slice, and 1 for a pointer or a map.
func elementsOf(reference reflect.Value) int {
	if reference.Kind() == reflect.Slice {
		return reference.Len()
	}
	return 1
}

// startOf returns what a reference has in common with its prefixes.
func startOf(reference reflect.Value) address {
	return address{typ: reference.Type(), pointer: reference.Pointer()}
}

// addressOf identifies the memory that a reference refers to.
func addressOf(reference reflect.Value) address {
	at := startOf(reference)
	at.length = elementsOf(reference)
	return at
}

// holdings says which nodes can reach which memory. It is sorted by the start of the spans.
type holdings []holding

// A holding is a span that a node can reach.
type holding struct {
	span
	node NodeID

	// farthest has the two nodes whose spans end last, among this holding and the earlier ones. The first has the later end.
	farthest [2]reach
}

// A reach is the end of a node's span. The zero reach holds nothing.
type reach struct {
	node NodeID
	end  uintptr
}

// newHoldings sorts a list of holdings, and sets their field farthest.
func newHoldings(list []holding) holdings {
	slices.SortFunc(list, func(a, b holding) int { //det:ok holdings that are tied are equal
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.end, b.end), cmp.Compare(a.node, b.node))
	})
	var first, second reach
	for i, h := range list {
		next := reach{h.node, h.end}
		switch {
		case next.node == first.node:
			first.end = max(first.end, next.end)
		case next.end > first.end:
			second = first
			first = next
		case next.end > second.end:
			second = next
		}
		list[i].farthest = [2]reach{first, second}
	}
	return list
}

// holdersOf returns up to two nodes that hold a part of a span.
func (h holdings) holdersOf(s span) (nodes []NodeID) {
	earlier := sort.Search(len(h), func(i int) bool { return h[i].start >= s.end })
	if earlier == 0 {
		return nil
	}
	for _, r := range h[earlier-1].farthest {
		if r.end > s.start {
			nodes = append(nodes, r.node)
		}
	}
	return nodes
}

// A root is a value that a node holds directly.
type root struct {
	node  NodeID
	value any
}

// roots returns the processes, the stored values and the tags of the pending timers.
func (w *World) roots() (roots []root) {
	for id := range NodeID(len(w.nodes)) {
		roots = append(roots, root{id, w.nodes[id].proc})
		if w.extras[id] == nil {
			continue
		}
		store := &w.extras[id].store
		for _, item := range store.data.items {
			roots = append(roots, root{id, item.Value})
		}
		for _, pending := range slices.Concat(store.inFlight, store.onlyCached) {
			roots = append(roots, root{id, pending.value})
		}
	}
	for i := range w.pending.slots {
		if s := &w.pending.slots[i]; s.kind == slotTimer && s.value != nil && w.isAlive(s.to, s.setterIncarnation()) {
			roots = append(roots, root{s.to, s.value})
		}
	}
	return roots
}

// findHoldings returns the memory that each node can reach. Reflection cannot see the variables of a closure or a Script.
//
// Processes may have an object in common that no message has brought, such as a recorder that their factory gives them. What
// a node reaches only through that object is not its own.
func (w *World) findHoldings() holdings {
	roots := w.roots()
	w.strict.delivered.spent += uint64(len(w.pending.slots))
	list, common := w.followRoots(roots, nil)
	if len(common) > 0 {
		list, _ = w.followRoots(roots, common)
	}
	return newHoldings(list)
}

// followRoots lists the memory that can be reached from the roots without the skipped objects. It also returns the objects
// that the nodes have in common. It lists a reference for at most two nodes, so that its work does not grow with their number.
func (w *World) followRoots(roots []root, skipped map[address]bool) (list []holding, common map[address]bool) {
	const twoNodes = Nobody
	s := w.strict.memoryScanner()
	common = map[address]bool{}
	visitor := map[address]NodeID{}
	for _, r := range roots {
		s.begin(r.value)
		for reference, ok := s.next(); ok; reference, ok = s.next() {
			at := addressOf(reference)
			earlier, isVisited := visitor[at]
			switch {
			case skipped[at]:
				continue
			case !isVisited:
				visitor[at] = r.node
			case earlier == r.node || earlier == twoNodes:
				continue
			case reference.Kind() != reflect.Slice && w.strict.delivered.pieces[startOf(reference)] == nil:
				common[at] = true
				continue
			default:
				visitor[at] = twoNodes
			}
			list = append(list, holding{span: spanOf(reference), node: r.node})
			s.follow(reference)
		}
	}
	return list, common
}
