package check

import (
	"cmp"
	"slices"
)

// growth checks a grow-only counter. The general search would waste time ordering the many adds that got no response.
// When several subsets of those adds have the right sum, growth tries only one, preferring the largest adds. Its result
// is therefore conclusive only if it finds a linearization.
type growth struct {
	objectOps []objectOp
	events    []event
	steps     int64

	sum     int64   // sum of the answered adds invoked so far
	pending []int32 // answered operations in flight
	sizes   []int64 // distinct amounts of the unanswered adds, largest first
	begun   []int32 // number of unanswered adds invoked so far, per amount
}

// place is a state in the search for a linearization of a grow-only counter.
type place struct {
	left  string // one byte per pending operation: nonzero if it is not yet linearized
	extra int64  // total contributed by unanswered adds
}

// counted is a search state, plus a count of the unanswered adds that are assumed to have taken effect in it.
type counted struct {
	place
	used []int32 // unanswered adds used, per amount; immutable
}

// newGrowth prepares the check, and reports whether the counter only grows.
func newGrowth(objectOps []objectOp) (*growth, bool) {
	g := &growth{objectOps: objectOps}
	for i := range objectOps {
		d := &objectOps[i]
		if d.does != doRead && d.n < 0 {
			return nil, false
		}
		g.events = append(g.events, event{d.invoke, int32(i), false})
		if d.outcome == OK {
			g.events = append(g.events, event{d.ret, int32(i), true})
		} else if d.does != doRead && d.n > 0 {
			g.sizes = append(g.sizes, d.n)
		}
	}
	slices.SortStableFunc(g.events, func(a, b event) int {
		return cmp.Or(compareTime(a.time, b.time), compareBool(a.response, b.response))
	})
	slices.SortFunc(g.sizes, func(a, b int64) int { return cmp.Compare(b, a) }) //det:ok equal ones are equal
	g.sizes = slices.Compact(g.sizes)
	g.begun = make([]int32, len(g.sizes))
	return g, true
}

// holds reports whether a linearization was found within the step budget.
func (g *growth) holds(budget int64) bool {
	all := []counted{{used: make([]int32, len(g.sizes))}}
	for _, e := range g.events {
		switch d := &g.objectOps[e.item]; {
		case e.response:
			all = g.end(all, slices.Index(g.pending, e.item), budget)
		case d.outcome == OK:
			g.pending = append(g.pending, e.item)
			if d.does != doRead {
				g.sum += d.n
			}
			for i := range all {
				all[i].left += "\x01"
			}
		case d.does != doRead && d.n > 0:
			g.begun[slices.Index(g.sizes, d.n)]++
		}
		if len(all) == 0 || g.steps > budget {
			return false
		}
	}
	return true
}

// end returns the possible states after the n-th pending operation returns. Other operations may be linearized before
// it.
func (g *growth) end(all []counted, n int, budget int64) []counted {
	done, seen := []counted{}, map[place]bool{}
	for len(all) > 0 && g.steps <= budget {
		c := all[len(all)-1]
		all = all[:len(all)-1]
		g.steps++
		switch {
		case seen[c.place]:
		case c.left[n] == 0:
			done = append(done, c)
		default:
			all = g.after(all, &c)
		}
		seen[c.place] = true
	}
	g.pending = slices.Delete(g.pending, n, n+1)
	for i := range done {
		done[i].left = done[i].left[:n] + done[i].left[n+1:]
	}
	return done
}

// after appends the states reached by linearizing one more pending operation.
func (g *growth) after(all []counted, c *counted) []counted {
	sum := g.sum
	for p, i := range g.pending {
		if d := &g.objectOps[i]; c.left[p] != 0 && d.does != doRead {
			sum -= d.n
		}
	}
	for p, i := range g.pending { // a read that matches now can safely be linearized now
		if d := &g.objectOps[i]; c.left[p] != 0 && d.does == doRead && d.n == sum+c.extra {
			return append(all, c.without(p))
		}
	}
	for p, i := range g.pending {
		if c.left[p] == 0 {
			continue
		}
		next := c.without(p)
		if d := &g.objectOps[i]; d.does == doRead {
			next.extra, next.used = d.n-sum, slices.Clone(c.used)
			tries := 1000
			if next.extra < c.extra || !g.pay(next.extra-c.extra, 0, next.used, &tries) {
				continue
			}
		}
		all = append(all, next)
	}
	return all
}

// without returns a copy of c in which the p-th pending operation is marked as linearized.
func (c *counted) without(p int) counted {
	return counted{place{c.left[:p] + "\x00" + c.left[p+1:], c.extra}, c.used}
}

// pay solves a subset-sum problem: it picks adds that got no response, are not yet used and sum to amount. It considers
// only the amounts in g.sizes[size:], records its picks in used, and reports whether it succeeded.
func (g *growth) pay(amount int64, size int, used []int32, tries *int) bool {
	if amount == 0 {
		return true
	}
	*tries--
	if size == len(g.sizes) || *tries < 0 {
		return false
	}
	for n := min(amount/g.sizes[size], int64(g.begun[size]-used[size])); n >= 0; n-- {
		if g.pay(amount-n*g.sizes[size], size+1, used, tries) {
			used[size] += int32(n)
			return true
		}
	}
	return false
}
