package check

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"lightcone/sim"
)

// elements returns the sequential specification of a set. Its state is a sorted list of elements.
func elements() Machine[[]string, objectOp, objectOp] {
	return Machine[[]string, objectOp, objectOp]{
		Init: func() []string { return nil },
		Step: func(s []string, in objectOp, out *objectOp) ([]string, bool) {
			at, there := slices.BinarySearch(s, in.value)
			// An add changes the set if the element is absent, and a remove if it is present.
			if out != nil && out.tells && in.does != doContains && out.yes != (there == (in.does == doDelete)) {
				return s, false
			}
			switch in.does {
			case doRead:
				return s, out == nil || slices.Equal(s, out.all)
			case doContains:
				return s, out == nil || out.yes == there
			case doAdd:
				if there {
					return s, true
				}
				return slices.Insert(slices.Clone(s), at, in.value), true
			}
			if !there {
				return s, true
			}
			return slices.Delete(slices.Clone(s), at, at+1), true
		},
		Equal: slices.Equal[[]string],
		Hash:  hashTexts,
		Same:  func(a, b objectOp) bool { return a.does == b.does && a.value == b.value && a.does != doRead },
		Reads: changesNothing,
	}
}

// checkSet checks that a set is linearizable. It first checks each element separately, which is sufficient if no
// operation reads the whole set.
func checkSet(objectOps []objectOp, o Options) Report {
	whole := slices.ContainsFunc(objectOps, func(d objectOp) bool { return d.does == doRead })
	var steps int64
	undecided := false
	of := elementsOf(objectOps)
	var values []string
	for v := range of { //det:ok sorted below
		values = append(values, v)
	}
	slices.Sort(values)
	for _, v := range values {
		r := searchObject(elements(), of[v], reads(of[v]), o)
		steps += r.Steps
		if r.Verdict == Violated {
			r.Steps = steps
			return r
		}
		undecided = undecided || r.Verdict == Undecided
	}
	r := Report{Name: "linearizable", Verdict: Holds}
	if undecided {
		r.Verdict, r.Detail = Undecided, "some elements are undecided"
	} else if whole {
		r = checkWholeSet(noticed(objectOps), o)
	}
	r.Steps += steps
	return r
}

func checkWholeSet(objectOps []objectOp, o Options) Report {
	if grows(objectOps) {
		return searchObject(growing(), objectOps, reads(objectOps), o)
	}
	return searchObject(elements(), objectOps, reads(objectOps), o)
}

// elementsOf groups a set's operations by element. A read of the whole set is converted to a membership test (contains)
// for an element. Only the first read that includes the element and the last read that lacks it are converted, since
// the others matter only if elements are removed.
func elementsOf(objectOps []objectOp) map[string][]objectOp {
	of := map[string][]objectOp{}
	var wholes []*objectOp
	for i := range objectOps {
		switch d := &objectOps[i]; d.does {
		case doRead:
			wholes = append(wholes, d)
		default:
			of[d.value] = append(of[d.value], *d)
		}
	}
	say := func(d *objectOp, v string, yes bool) {
		of[v] = append(of[v], objectOp{id: d.id, client: d.client, does: doContains, value: v, yes: yes, outcome: d.outcome, invoke: d.invoke, ret: d.ret})
	}
	slices.SortStableFunc(wholes, func(a, b *objectOp) int { return compareTime(a.ret, b.ret) })
	shown := map[string]bool{}
	for _, d := range wholes {
		for _, v := range d.all {
			if !shown[v] {
				shown[v] = true
				say(d, v, true)
			}
		}
	}
	var left []string
	for v := range of { //det:ok each element is looked at by itself
		left = append(left, v)
	}
	slices.SortStableFunc(wholes, func(a, b *objectOp) int { return compareTime(b.invoke, a.invoke) })
	for _, d := range wholes {
		has := make(map[string]bool, len(d.all))
		for _, v := range d.all {
			has[v] = true
		}
		left = slices.DeleteFunc(left, func(v string) bool {
			if !has[v] {
				say(d, v, false)
			}
			return !has[v]
		})
	}
	return of
}

// growing returns the specification of a grow-only set in which each element is added once. Its state is a fingerprint,
// which collides with probability 2^-128.
func growing() Machine[fingerprint, objectOp, objectOp] {
	return Machine[fingerprint, objectOp, objectOp]{
		Init: func() fingerprint { return fingerprint{} },
		Step: func(s fingerprint, in objectOp, out *objectOp) (fingerprint, bool) {
			if in.does == doRead {
				return s, out == nil || s == in.print
			}
			return fingerprint{s[0] ^ in.print[0], s[1] ^ in.print[1]}, true
		},
		Equal: func(a, b fingerprint) bool { return a == b },
		Hash:  func(s fingerprint) uint64 { return s[0] },
		Reads: changesNothing,
	}
}

// fingerprint is an order-independent hash of a set's elements.
type fingerprint [2]uint64

func printOf(all ...string) fingerprint {
	var f fingerprint
	for _, v := range all {
		h := sha256.Sum256([]byte(v))
		f[0] ^= binary.LittleEndian.Uint64(h[:])
		f[1] ^= binary.LittleEndian.Uint64(h[8:])
	}
	return f
}

// grows reports whether the history has only adds of distinct elements and reads of the whole set. If so, it stores in
// each operation a hash of the elements that it added or read.
func grows(objectOps []objectOp) bool {
	added := map[string]bool{}
	for i := range objectOps {
		d := &objectOps[i]
		if d.does != doRead && d.does != doAdd || d.does == doAdd && added[d.value] {
			return false
		}
		added[d.value] = d.does == doAdd || added[d.value]
	}
	for i := range objectOps {
		d := &objectOps[i]
		d.print = printOf(d.all...)
		if d.does == doAdd {
			d.print = printOf(d.value)
		}
	}
	return true
}

// noticed resolves adds whose outcome is unknown. If no read observes the added element, the add is dropped. Otherwise
// the add is treated as returning together with the first read that observes it. This applies only to elements that are
// added once, in a set with no removals.
func noticed(objectOps []objectOp) []objectOp {
	added, seen := map[string]int{}, map[string]sim.Time{}
	for i := range objectOps {
		switch d := &objectOps[i]; d.does {
		case doDelete:
			return objectOps
		case doAdd:
			added[d.value]++
		case doContains:
			if d.yes {
				sight(seen, d.value, d.ret)
			}
		case doRead:
			for _, v := range d.all {
				sight(seen, v, d.ret)
			}
		}
	}
	var rest []objectOp
	for _, d := range objectOps {
		if d.does == doAdd && d.outcome == Unknown && added[d.value] == 1 {
			by, ok := seen[d.value]
			if !ok {
				continue
			}
			d.outcome, d.ret = OK, by
		}
		rest = append(rest, d)
	}
	return rest
}

func sight(seen map[string]sim.Time, value string, at sim.Time) {
	if t, ok := seen[value]; !ok || at < t {
		seen[value] = at
	}
}
