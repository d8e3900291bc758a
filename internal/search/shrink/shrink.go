// Package shrink finds a minimal subset of items that still fails.
//
// Most programs need not import this package.
//
//	few := shrink.Fewest(faults, func(some []sim.At) bool { return fails(some) })
package shrink

import "slices"

// Fewest returns a subset of items that fails, and that no longer fails if any one item is removed. It returns nil if
// the empty set fails. The full set must fail. Fewest implements ddmin (Zeller and Hildebrandt, Simplifying and
// Isolating Failure-Inducing Input, 2002).
func Fewest[T any](items []T, fails func([]T) bool) []T {
	if fails(nil) {
		return nil
	}
	for parts := 2; len(items) > 1; {
		less, ok := smaller(items, parts, fails)
		switch {
		case ok && len(less)*2 <= len(items): // a single part fails by itself
			items, parts = less, 2
		case ok:
			items, parts = less, max(parts-1, 2)
		case parts >= len(items):
			return items
		default:
			parts = min(2*parts, len(items))
		}
	}
	return items
}

// smaller splits the items into the given number of parts. It tries each part alone, and then each part's complement.
func smaller[T any](items []T, parts int, fails func([]T) bool) ([]T, bool) {
	bound := func(i int) int { return i * len(items) / parts }
	for i := range parts {
		if part := items[bound(i):bound(i+1)]; fails(part) {
			return part, true
		}
	}
	for i := range parts {
		if rest := slices.Concat(items[:bound(i)], items[bound(i+1):]); parts > 2 && fails(rest) {
			return rest, true
		}
	}
	return nil, false
}
