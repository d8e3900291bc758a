package check

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"lightcone/sim"
)

// checkObject checks the operations on one queue, lock, set or counter.
func checkObject(model string, objectOps []objectOp, start []string, o Options) Report {
	slices.SortStableFunc(objectOps, byTime)
	objectOps = started(model, objectOps, start)
	switch model {
	case "queue":
		return checkQueue(objectOps, o)
	case "lock":
		return searchObject(lock(), objectOps, pairs(objectOps), o)
	case "set":
		return checkSet(objectOps, o)
	}
	return checkCounter(objectOps, o)
}

// started returns objectOps preceded by synthetic operations that insert the initial contents, start, one at a time.
func started(model string, objectOps []objectOp, start []string) []objectOp {
	if len(objectOps) == 0 {
		return objectOps
	}
	does := doAdd
	if model == "queue" {
		does = doEnqueue
	}
	var all []objectOp
	for i, v := range start {
		at := objectOps[0].invoke - sim.Time(2*(len(start)-i))
		d := objectOp{id: -1, client: initialClient, does: does, outcome: OK, invoke: at, ret: at}
		if model == "counter" {
			d.n, _ = strconv.ParseInt(v, 10, 64)
		} else {
			d.value = v
		}
		all = append(all, d)
	}
	return append(all, objectOps...)
}

func checkQueue(objectOps []objectOp, o Options) Report {
	q, bad, ok := newQueueCase(objectOps)
	if ok && bad == nil {
		var sure bool
		if bad, sure = q.decide(); !sure {
			ok = false
		}
	}
	switch {
	case !ok:
		return searchObject(queue(), objectOps, byValue(objectOps), o)
	case bad != nil:
		bad.Steps = int64(len(objectOps))
		return *bad
	}
	return Report{Name: "linearizable", Verdict: Holds, Steps: int64(len(objectOps))}
}

// queue returns the sequential specification of a FIFO queue.
func queue() Machine[[]string, objectOp, objectOp] {
	return Machine[[]string, objectOp, objectOp]{
		Init: func() []string { return nil },
		Step: func(q []string, in objectOp, out *objectOp) ([]string, bool) {
			switch {
			case in.does == doEnqueue:
				return append(slices.Clone(q), in.value), true
			case len(q) == 0:
				return q, out == nil || out.none
			}
			return q[1:], out == nil || !out.none && out.value == q[0]
		},
		Equal: slices.Equal[[]string],
		Hash:  hashTexts,
	}
}

func hashTexts(all []string) uint64 {
	h := uint64(len(all))
	for _, s := range all {
		for i := range len(s) {
			h = (h ^ uint64(s[i])) * 1099511628211
		}
		h = (h ^ 0xff) * 1099511628211
	}
	return h
}

// lock returns the sequential specification of a lock. Its state is the client that holds the lock, or math.MinInt if
// the lock is free.
func lock() Machine[int, objectOp, objectOp] {
	return Machine[int, objectOp, objectOp]{
		Init: func() int { return math.MinInt },
		Step: func(holder int, in objectOp, _ *objectOp) (int, bool) {
			if in.does == doAcquire {
				return in.client, holder == math.MinInt
			}
			return math.MinInt, holder == in.client
		},
		Equal: func(a, b int) bool { return a == b },
	}
}

// pairs groups the lock operations that shrinking can remove together: an acquire and the same client's next release.
// No other client can have acquired or released the lock between the two.
func pairs(objectOps []objectOp) []int32 {
	group, held := alone(len(objectOps)), map[int]int{}
	for i := range objectOps {
		d := &objectOps[i]
		before, holds := held[d.client]
		delete(held, d.client)
		switch {
		case d.outcome != OK:
		case d.does == doAcquire:
			held[d.client] = i
		case holds && objectOps[before].ret < d.invoke:
			group[before], group[i] = int32(i), int32(i)
		}
	}
	return group
}

// byValue groups queue operations by element. All operations on one element can be removed together.
func byValue(objectOps []objectOp) []int32 {
	group, of := alone(len(objectOps)), map[string]int32{}
	for i := range objectOps {
		d := &objectOps[i]
		if d.does == doDequeue && (d.none || d.outcome == Unknown) {
			if d.none {
				group[i] = int32(i)
			}
			continue
		}
		if _, ok := of[d.value]; !ok {
			of[d.value] = int32(i)
		}
		group[i] = of[d.value]
	}
	return group
}

// alone returns n group numbers for shrinking a counterexample, all set to noOp, which marks an operation as not
// removable.
func alone(n int) []int32 { return slices.Repeat([]int32{noOp}, n) }

// searchObject looks for a linearization, and shrinks the history to a counterexample if there is none. group assigns a
// number to each operation, and shrinking removes all operations with the same number together. Such a removal must
// keep a linearizable history linearizable.
func searchObject[S any](m Machine[S, objectOp, objectOp], objectOps []objectOp, group []int32, o Options) Report {
	r := LinearizableTo(m, calls(objectOps), o)
	if r.Verdict != Violated {
		return r
	}
	last := shortestMachine(m, calls(objectOps), o.budget())
	var few []objectOp
	var groups []int32
	for i := range objectOps {
		if d := objectOps[i]; d.invoke <= last.Return {
			if d.ret > last.Return {
				d.outcome, d.ret = Unknown, sim.Never
				d.uncut = &objectOps[i]
				group[i] = noOp
			}
			few, groups = append(few, d), append(groups, group[i])
		}
	}
	few = fewer(m, few, groups, o)
	steps := r.Steps
	description := describeObject(few, last.In)
	for i, d := range few { // a late reply does not matter, but the witness must show what the history has
		if d.uncut != nil {
			few[i] = *d.uncut
		}
	}
	r = told(description, few...)
	r.Steps = steps
	return r
}

func calls(objectOps []objectOp) []Call[objectOp, objectOp] {
	all := make([]Call[objectOp, objectOp], len(objectOps))
	for i, d := range objectOps {
		all[i] = Call[objectOp, objectOp]{Client: d.client, In: d, Out: d, Outcome: d.outcome, Invoke: d.invoke, Return: d.ret}
	}
	return all
}

// fewer removes groups of operations, in ever smaller batches, as long as the remaining history is not linearizable.
func fewer[S any](m Machine[S, objectOp, objectOp], objectOps []objectOp, group []int32, o Options) []objectOp {
	whole := slices.DeleteFunc(slices.Clone(group), func(g int32) bool { return g == noOp })
	slices.Sort(whole)
	whole = slices.Compact(whole)
	spent, tries := int64(0), effort
	for size := max(len(whole)/2, 1); size > 0 && len(whole) > 0; size /= 2 {
		for from := 0; from < len(whole) && tries > 0 && spent < o.budget(); tries-- {
			to := min(from+size, len(whole))
			var rest []objectOp
			var groups []int32
			for i, g := range group {
				if _, out := slices.BinarySearch(whole[from:to], g); !out {
					rest, groups = append(rest, objectOps[i]), append(groups, g)
				}
			}
			f, steps := searchMachine(m, calls(rest), sim.Never, o.budget())
			spent += steps + int64(len(rest))
			if f == exhausted {
				objectOps, group = rest, groups
				whole = slices.Delete(whole, from, to)
				continue
			}
			from = to
		}
	}
	return objectOps
}

// describeObject describes a counterexample in one sentence. last is the operation that cannot be explained.
func describeObject(few []objectOp, last objectOp) string {
	if last.does == doAcquire {
		for i := range few {
			if h := &few[i]; h.does == doAcquire && h.outcome == OK && h.ret < last.invoke && len(few) == 2 {
				return fmt.Sprintf("%s acquired the lock at %s, but %s had held it since %s", clientName(last.client), last.when(), clientName(h.client), h.when())
			}
		}
	}
	if last.does == doRelease && len(few) == 1 {
		return fmt.Sprintf("%s released the lock at %s, which it did not hold", clientName(last.client), last.when())
	}
	return fmt.Sprintf("%s, once %s %s (%s)", noOrder, clientName(last.client), last.did(), last.when())
}
