package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// Dot identifies one write of a key: the Nth, counting from 1, that Node coordinated for that key. The zero Dot
// identifies none.
type Dot struct {
	Node sim.NodeID
	N    uint64
}

// compare orders dots by node, and then by number.
func (d Dot) compare(e Dot) int {
	return cmp.Or(cmp.Compare(d.Node, e.Node), cmp.Compare(d.N, e.N))
}

func (d Dot) String() string { return fmt.Sprintf("%v:%d", d.Node, d.N) }

// Context is a set of writes to one key: a version vector plus the dots beyond it. A vector alone could not express
// that a reader has seen a coordinator's second write but not its first, which happens when reads do not contact all
// replicas. A Context is immutable, and its zero value is empty.
//
// Versions with a dot and a context are the dotted version vectors of Preguiça, Baquero, Almeida, Fonte and Gonçalves
// (2010). The vector and the dots together are the causal context of delta-CRDTs (Almeida, Shoker, Baquero, 2015).
type Context struct {
	// ranges is sorted by node and number, and no two of one node overlap or touch. A write that reached no replica leaves
	// a gap for good, so a list of the single dots beyond it would grow with every later write.
	ranges []dotRange
}

// dotRange is consecutive writes of one node.
type dotRange struct {
	first Dot
	last  uint64
}

// isPrefix reports whether the range is an entry of the version vector.
func (r dotRange) isPrefix() bool { return r.first.N == 1 }

// isSingle reports whether the range has only one write.
func (r dotRange) isSingle() bool { return r.first.N == r.last }

// Covers reports whether the write is in the set.
func (c Context) Covers(d Dot) bool {
	for _, r := range c.ranges {
		if r.first.Node == d.Node && r.first.N <= d.N && d.N <= r.last {
			return true
		}
	}
	return false
}

// With returns the set with d added.
func (c Context) With(d Dot) Context {
	if d.N == 0 {
		return c
	}
	return c.Join(Context{ranges: []dotRange{{first: d, last: d.N}}})
}

// Join returns the union of two sets. It sorts the ranges of both, and merges those of one node that overlap or touch.
func (c Context) Join(e Context) Context {
	all := slices.Concat(c.ranges, e.ranges)
	slices.SortStableFunc(all, func(a, b dotRange) int { return a.first.compare(b.first) })
	joined := all[:0]
	for _, r := range all {
		if len(joined) > 0 {
			previous := &joined[len(joined)-1]
			if previous.first.Node == r.first.Node && r.first.N <= previous.last+1 {
				previous.last = max(previous.last, r.last)
				continue
			}
		}
		joined = append(joined, r)
	}
	return Context{ranges: joined}
}

// encodedDots returns the number of dots that stand for the set on the wire. A range that starts at 1, or that has a
// single write, takes one dot.
func (c Context) encodedDots() int {
	dots := len(c.ranges)
	for _, r := range c.ranges {
		if !r.isPrefix() && !r.isSingle() { // it needs both of its ends
			dots++
		}
	}
	return dots
}

// String shows the version vector, and then the dots beyond it, as in {n0<=3 n1:5}.
func (c Context) String() string {
	var vector, beyond []string
	for _, r := range c.ranges {
		switch {
		case r.isPrefix():
			vector = append(vector, fmt.Sprintf("%v<=%d", r.first.Node, r.last))
		case r.isSingle():
			beyond = append(beyond, r.first.String())
		default:
			beyond = append(beyond, fmt.Sprintf("%v..%d", r.first, r.last))
		}
	}
	return "{" + strings.Join(append(vector, beyond...), " ") + "}"
}

// contextOf returns the writes that a reader of these versions has seen.
func contextOf(versions []Version) Context {
	var c Context
	for _, v := range versions {
		c = c.Join(v.Context).With(v.Dot)
	}
	return c
}
