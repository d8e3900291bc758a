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
// sender may append to a log of which it has sent a slice. A map has only the address that identifies it.
func spanOf(reference reflect.Value) span {
	size := uintptr(1)
	switch reference.Kind() {
	case reflect.Pointer:
		size = reference.Type().Elem().Size()
	case reflect.Slice:
		size = reference.Type().Elem().Size() * uintptr(reference.Len())
	}
	return span{reference.Pointer(), reference.Pointer() + size}
}

// spanOfElement returns the memory of the i-th element that a reference refers to. See elementsOf.
func spanOfElement(reference reflect.Value, i int) span {
	switch {
	case reference.Kind() == reflect.Slice:
		size := reference.Type().Elem().Size()
		start := reference.Pointer() + uintptr(i)*size
		return span{start, start + size}
	case pointsToStruct(reference):
		field := reference.Type().Elem().Field(i)
		start := reference.Pointer() + field.Offset
		return span{start, start + field.Type.Size()}
	}
	return spanOf(reference)
}

// elementsOf returns how many parts of a reference's memory can be held separately: the elements of a slice, or the fields of
// a struct. Any other memory is one element.
func elementsOf(reference reflect.Value) int {
	switch {
	case reference.Kind() == reflect.Slice:
		return reference.Len()
	case pointsToStruct(reference):
		return reference.Elem().NumField()
	}
	return 1
}

func pointsToStruct(reference reflect.Value) bool {
	return reference.Kind() == reflect.Pointer && reference.Elem().Kind() == reflect.Struct
}

// startOf returns what a reference has in common with its prefixes.
func startOf(reference reflect.Value) address {
	return address{typ: reference.Type(), pointer: reference.Pointer()}
}

// addressOf identifies the memory that a reference refers to.
func addressOf(reference reflect.Value) address {
	at := startOf(reference)
	if reference.Kind() == reflect.Slice {
		at.length = reference.Len()
	}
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

// isHeld reports whether any node holds a part of a span.
func (h holdings) isHeld(s span) bool { return len(h.holdersOf(s)) > 0 }
