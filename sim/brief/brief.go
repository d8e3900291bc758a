// Package brief formats values so that they fit on a node's card in the state view. Use it in the Inspect method of a
// [sim.Inspector].
package brief

import (
	"fmt"
	"math/bits"
	"strings"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// None is shown in place of a value that is not set.
const None = "none"

// maxItems is the number of items that a list shows.
const maxItems = 4

// Fields returns the fields for alternating names and values. It panics if a name is not a string or has no value.
func Fields(pairs ...any) []sim.Field {
	fields := make([]sim.Field, 0, len(pairs)/2)
	for i := 0; i < len(pairs); i += 2 {
		fields = append(fields, sim.Field{Name: pairs[i].(string), Value: pairs[i+1]})
	}
	return fields
}

// OrNone returns v, or None if v is the zero value.
func OrNone[T comparable](v T) any {
	var zero T
	if v == zero {
		return None
	}
	return v
}

// List returns the first four items, followed by "…" if there are more. It returns None for an empty list.
func List[T any](items []T) string {
	if len(items) == 0 {
		return None
	}
	var words []string
	for _, item := range items[:min(len(items), maxItems)] {
		words = append(words, fmt.Sprint(item))
	}
	if len(items) > maxItems {
		words = append(words, "…")
	}
	return strings.Join(words, ", ")
}

// Names lists nodes for a sentence: "no node", "n1", "n1 and n2", or "n1, n2, n3 and 5 others".
func Names(ids []sim.NodeID) string {
	if len(ids) == 0 {
		return "no node"
	}
	return prose.Few(prose.Strings(ids, sim.NodeID.String), maxItems)
}

// Nodes returns the members of a bit set of nodes, in order.
func Nodes[S ~uint64](set S) (ids []sim.NodeID) {
	for s := uint64(set); s != 0; s &= s - 1 {
		ids = append(ids, sim.NodeID(bits.TrailingZeros64(s)))
	}
	return ids
}

// Text shortens a long string to its first 15 characters and "…".
func Text(s string) string {
	n, cut := 0, 0
	for i := range s {
		if n++; n == 16 {
			cut = i
		} else if n > 16 {
			return s[:cut] + "…"
		}
	}
	return s
}

// Time rounds a duration or a clock reading to four significant digits.
func Time[T ~int64](t T) time.Duration {
	d, unit := time.Duration(t), time.Duration(1)
	for d.Abs()/unit >= 10000 {
		unit *= 10
	}
	return d.Round(unit)
}

// Count returns a number and a regular noun that agrees with it: "1 job" or "2 jobs".
func Count(n int, noun string) string { return prose.Count(n, noun) }

// Vector returns the first eight components of a vector that has one for each node: "[1 0 2]".
func Vector[T any](v []T) string {
	if len(v) > 2*maxItems {
		return strings.TrimSuffix(fmt.Sprint(v[:2*maxItems]), "]") + " …]"
	}
	return fmt.Sprint(v)
}
