package jepsen

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// Counter checks an eventually consistent counter with the functions add and read. Every final read must return the sum
// of the adds that succeeded and of some adds whose outcome is unknown. Any other read may be stale, but must lie within
// the range of the adds that had begun. The verdict is undecided if a node answered none of its final reads.
func Counter(h History) Report {
	const name, maxRanges = "counter", 100_000
	sums := []span{{0, 0}}
	for i := range h {
		op := &h[i]
		if op.F != "add" || op.Outcome == check.Failed {
			continue
		}
		delta, ok := op.Value.(int64)
		if !ok {
			return undecided(name, fmt.Sprintf("%v adds %s, want a whole number", op, short(op.Value)))
		}
		if sums = added(sums, delta, op.Outcome == check.Unknown); len(sums) > maxRanges {
			return undecided(name, "the adds with unknown outcomes have too many possible sums")
		}
	}
	for _, op := range h.ok("read") {
		if _, ok := countOf(op); !ok {
			return undecided(name, fmt.Sprintf("%v returned %s, want a whole number", op, short(op.Result)))
		}
	}
	reads := slices.DeleteFunc(h.ok("read"), func(op *Op) bool { return !op.Final })
	for _, op := range reads {
		value, _ := countOf(op)
		if !slices.ContainsFunc(sums, func(s span) bool { return s.low <= value && value <= s.high }) {
			return violated(name, op, "wrong total: the final read, %v, returned %s, but the adds sum to %s", op, short(op.Result), listed(sums))
		}
	}
	if op, within := outOfRange(h); op != nil {
		return violated(name, op, "impossible total: %v returned %s, but the adds that had begun can only sum to %s",
			op, short(op.Result), listed([]span{within}))
	}
	if len(reads) == 0 {
		return undecided(name, "no final read succeeded")
	}
	if read := h.unanswered(); read != nil {
		return noFinalState(name, read)
	}
	return holds(name, "%s returned %s", brief.Count(len(reads), "final read"), listed(sums))
}

// countOf returns the value of a read. A counter that does not exist yet is 0.
func countOf(read *Op) (int64, bool) {
	value, ok := read.Result.(int64)
	return value, ok || read.Result == nil
}

// outOfRange returns a read that is below or above every sum of the adds that began before it returned, and the range.
func outOfRange(h History) (*Op, span) {
	ranges := make([]span, len(h)+1) // ranges[n] is for the adds among the first n operations
	for i := range h {
		ranges[i+1] = ranges[i]
		if delta, _ := h[i].Value.(int64); h[i].F == "add" && h[i].Outcome != check.Failed {
			ranges[i+1].low += min(delta, 0)
			ranges[i+1].high += max(delta, 0)
		}
	}
	for _, op := range h.ok("read") {
		within := ranges[sort.Search(len(h), func(i int) bool { return h[i].Invoke > op.Return })]
		if value, _ := countOf(op); value < within.low || value > within.high {
			return op, within
		}
	}
	return nil, span{}
}

// span is a range of whole numbers, with both ends.
type span struct{ low, high int64 }

// added returns the possible sums after an add, as sorted ranges with gaps between them.
func added(sums []span, delta int64, optional bool) (next []span) {
	var all []span
	for _, s := range sums {
		all = append(all, span{s.low + delta, s.high + delta})
	}
	if optional {
		all = append(all, sums...)
		slices.SortStableFunc(all, func(a, b span) int { return cmp.Compare(a.low, b.low) })
	}
	for _, s := range all {
		if last := len(next) - 1; last >= 0 && s.low <= next[last].high+1 {
			next[last].high = max(next[last].high, s.high)
		} else {
			next = append(next, s)
		}
	}
	return next
}

func listed(sums []span) string {
	const limit = 5
	var texts []string
	for _, s := range sums[:min(len(sums), limit)] {
		if s.low == s.high {
			texts = append(texts, fmt.Sprint(s.low))
		} else {
			texts = append(texts, fmt.Sprint(s.low, " to ", s.high))
		}
	}
	if len(sums) > limit {
		texts = append(texts, "…")
	}
	return strings.Join(texts, " or ")
}
