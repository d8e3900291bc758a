package outage

import (
	"math"
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
)

// LongestWait returns the longest time from the start of a write until that write or a later one succeeded, among the writes
// that some clients began from the given time on. It returns 0 if that is within the clients' timeout, as it is without a fault.
//
// After a write that fails at once, nobody waits: the time until the next success is only the clients' pause. Such a write counts
// only if more writes fail in a row than chance explains.
func (r *Record) LongestWait(from sim.Time, includes func(client int) bool) (longest time.Duration) {
	h := &r.Clients
	var writes []int // indexes into the history
	for i := range h.Operations {
		if op := &h.Operations[i]; op.Invoke >= from && isWrite(op) && (includes == nil || includes(h.nodeOf(op))) {
			writes = append(writes, i)
		}
	}
	beyondChance := h.failuresBeyondChance(writes)
	nextSuccess := sim.Never
	failuresInARow := 0
	for _, i := range slices.Backward(writes) {
		op := &h.Operations[i]
		failuresInARow++
		if op.Outcome == check.OK {
			nextSuccess = min(nextSuccess, op.Return)
			failuresInARow = 0
		}
		hasWaited := h.Waits[i].Length() >= h.Client.Timeout/2
		if nextSuccess != sim.Never && (hasWaited || failuresInARow >= beyondChance) {
			longest = max(longest, nextSuccess.Sub(op.Invoke))
		}
	}
	if longest <= h.Client.Timeout {
		return 0
	}
	return longest
}

// failuresBeyondChance returns the number of failures in a row that a working service would hardly show among some operations.
func (h *History) failuresBeyondChance(operations []int) int {
	// Only the failures that follow a success count, so that one long outage does not look like a flaky service.
	successes := 0
	relapses := 0
	for k, i := range operations {
		if h.Operations[i].Outcome != check.OK {
			continue
		}
		successes++
		if k+1 < len(operations) && h.Operations[operations[k+1]].Outcome != check.OK {
			relapses++
		}
	}
	chances := float64(successes + 1)
	fails := max(unlucky, float64(relapses)/chances)
	return int(math.Ceil(math.Log(byChance/chances) / math.Log(fails)))
}
