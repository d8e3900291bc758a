package check

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/sim"
)

// counter returns the sequential specification of a counter.
func counter() Machine[int64, objectOp, objectOp] {
	return Machine[int64, objectOp, objectOp]{
		Init: func() int64 { return 0 },
		Step: func(sum int64, in objectOp, out *objectOp) (int64, bool) {
			if in.does == doRead {
				return sum, out == nil || out.n == sum
			}
			return sum + in.n, true
		},
		Equal: func(a, b int64) bool { return a == b },
		Hash:  func(sum int64) uint64 { return uint64(sum) },
		Same:  func(a, b objectOp) bool { return a.does != doRead && b.does != doRead && a.n == b.n },
		Reads: changesNothing, Commute: true,
	}
}

// checkCounter checks that a counter is linearizable. It first looks for a read outside the range of possible values,
// which needs no search.
func checkCounter(objectOps []objectOp, o Options) Report {
	if r := outside(objectOps); r != nil {
		r.Steps = int64(len(objectOps))
		return *r
	}
	if g, grows := newGrowth(objectOps); grows && g.holds(o.budget()) {
		return Report{Name: "linearizable", Verdict: Holds, Steps: g.steps}
	}
	return searchObject(counter(), objectOps, reads(objectOps), o)
}

func changesNothing(d objectOp) bool { return d.does == doRead || d.does == doContains }

// reads returns group numbers for shrinking a counterexample, such that each read-only operation can be removed on its
// own and no other operation can be removed.
func reads(objectOps []objectOp) []int32 {
	group := alone(len(objectOps))
	for i := range objectOps {
		if changesNothing(objectOps[i]) {
			group[i] = int32(i)
		}
	}
	return group
}

// outside reports a read that is outside the possible range, if there is one.
func outside(objectOps []objectOp) *Report {
	var wrong *Report
	eachRead(objectOps, func(d *objectOp, least, most int64) bool {
		if d.n >= least && d.n <= most {
			return true
		}
		was := fmt.Sprintf("between %d and %d", least, most)
		if least == most {
			was = strconv.FormatInt(least, 10)
		}
		r := told(fmt.Sprintf("%s read %d at %s, but the sum was %s", clientName(d.client), d.n, d.when(), was), *d)
		wrong = &r
		return false
	})
	return wrong
}

// eachRead calls do with each answered read and the least and greatest values that it could have returned, until do
// returns false. The least is all certain increments plus all possible decrements, and the greatest is the reverse.
// objectOps must be in invocation order.
func eachRead(objectOps []objectOp, do func(d *objectOp, least, most int64) bool) {
	var ends []int32
	for i := range objectOps {
		if objectOps[i].does != doRead && objectOps[i].ret != sim.Never {
			ends = append(ends, int32(i))
		}
	}
	slices.SortStableFunc(ends, func(a, b int32) int { return compareTime(objectOps[a].ret, objectOps[b].ret) })
	var low, high int64 // certain increments and decrements at the read's invocation
	// Everything invoked before a read's response may have taken effect.
	gains, losses := sums(objectOps)
	for i := range objectOps {
		d := &objectOps[i]
		for len(ends) > 0 && objectOps[ends[0]].ret < d.invoke {
			low += max(objectOps[ends[0]].n, 0)
			high += min(objectOps[ends[0]].n, 0)
			ends = ends[1:]
		}
		if d.does != doRead || d.outcome != OK {
			continue
		}
		by, _ := slices.BinarySearchFunc(objectOps, d.ret, func(e objectOp, t sim.Time) int {
			if e.invoke <= t {
				return -1
			}
			return 1
		})
		if !do(d, low+losses[by], high+gains[by]) {
			return
		}
	}
}

// sums returns the prefix sums of the increments and of the decrements.
func sums(objectOps []objectOp) (gains, losses []int64) {
	gains, losses = make([]int64, len(objectOps)+1), make([]int64, len(objectOps)+1)
	for i := range objectOps {
		gains[i+1], losses[i+1] = gains[i], losses[i]
		if d := &objectOps[i]; d.does != doRead {
			gains[i+1] += max(d.n, 0)
			losses[i+1] += min(d.n, 0)
		}
	}
	return gains, losses
}
