package untimed

import (
	"slices"
	"sort"
)

// sharing returns a hash of which memory a process shares among its fields and timers, and with its loans. It is 0 if nothing
// is shared. Two processes with equal contents have different futures if a write to one field also changes another field, or
// a message, in only one of them.
//
// It also removes the loans that can no longer matter from the step that has led to the state.
func (t *table) sharing(l *local, step *history) uint64 {
	own := t.scanner.regionsOf(t.roots(l)...)
	var lent []region
	step.loans = slices.DeleteFunc(step.loans, func(x *loan) bool {
		isStored := x.write != nil && l.stores(x.write)
		if x.write != nil && x.lentIn != nil && !isStored { // nobody can read the value again
			return true
		}
		before := len(lent)
		regions := t.scanner.regionsOf(x.value)
		for _, r := range regions {
			r.limit = r.end // the spare capacity is not a part of the value
			if slices.ContainsFunc(own, r.overlaps) {
				lent = append(lent, r)
			}
		}
		canRecall := isStored && len(regions) > 0
		return len(lent) == before && !canRecall
	})
	t.work += len(own) / regionsPerWork
	return hashAliases(own) + hashLent(own, union(lent))
}

// regionsPerWork is the number of regions that take one unit of work to find and compare.
const regionsPerWork = 2

// roots returns the values through which the next handler can reach memory: the process, and the tags of its timers.
func (t *table) roots(l *local) []any {
	roots := []any{l.process}
	if !slices.ContainsFunc(l.timers, func(timer *input) bool { return t.scanner.canRefer(timer.value) }) {
		return roots
	}
	pending := t.nodes[l.node].solo.Timers()
	timers := slices.Clone(l.timers)
	sort.SliceStable(timers, func(i, j int) bool { return timers[i].hash < timers[j].hash }) // their order is not a part of a state
	for _, timer := range timers {
		roots = append(roots, pending[slices.Index(l.timers, timer)].Value)
	}
	return roots
}

// hashAliases returns a hash of which regions overlap, and at which offsets.
func hashAliases(regions []region) (sum uint64) {
	for i, a := range regions {
		for _, b := range regions[:i] {
			if a.overlaps(b) {
				sum += hash(a.number, b.number, a.start-b.start, a.size(), b.size())
			}
		}
	}
	return sum
}

// hashLent returns a hash of which parts of a process's regions are lent.
func hashLent(own, lent []region) (sum uint64) {
	for _, part := range lent {
		for _, r := range own {
			if r.overlaps(part) {
				from := max(part.start, r.start) - r.start
				to := min(part.limit, r.limit) - r.start
				sum += hash(r.number, from, to, r.size())
			}
		}
	}
	return sum
}

// union merges the regions that overlap or touch, since it does not matter which loan covers which byte.
func union(regions []region) (merged []region) {
	sort.SliceStable(regions, func(i, j int) bool { return regions[i].start < regions[j].start })
	for _, r := range regions {
		if last := len(merged) - 1; last >= 0 && r.start <= merged[last].limit {
			merged[last].limit = max(merged[last].limit, r.limit)
		} else {
			merged = append(merged, r)
		}
	}
	return merged
}
