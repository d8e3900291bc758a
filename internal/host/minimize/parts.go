package minimize

import (
	"cmp"
	"context"
	"slices"

	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// This file is for long runs in which removing an early decision shifts everything after it. Nearly every part of such a
// script seems needed, so Remove gets nowhere.

// Trim drops the decisions after the last one that the failure needs. That leaves the run up to there as it was. Trim
// reports whether it has seen the script pass without the decision that is now its last.
func (k *Shrinker) Trim(ctx context.Context) (lastIsNeeded bool) {
	passes := -1 // the length of a prefix that does not fail
	// The script has often been trimmed already, so the search starts at its end.
	for step := 1; passes < len(k.Best)-1; step *= 2 {
		length := max(len(k.Best)-step, (passes+len(k.Best))/2)
		if k.left() <= 0 || ctx.Err() != nil {
			return false
		}
		if !k.takeFirst(ctx, []schedule.Decisions{k.Best[:length]}) {
			passes = length
		}
	}
	return len(k.Best) > 0 && ctx.Err() == nil
}

// TryParts tries the few decisions that are most likely to matter on their own, and reports whether some have failed.
// Those are each goroutine's last ones, and the longest waits of the recorded run.
func (k *Shrinker) TryParts(ctx context.Context, recorded schedule.Decisions) bool {
	const limit = 64
	longest := longestFirst(recorded)
	var scripts []schedule.Decisions
	for n := 1; n <= limit; n *= 4 {
		for _, part := range []schedule.Decisions{lastOfEach(k.Best, n), inOrder(longest[:min(2*n, len(longest))])} {
			if len(part) <= len(k.Best)/2 {
				scripts = append(scripts, part, allUntilIdle(part))
			}
		}
	}
	return k.takeFirst(ctx, scripts)
}

// lastOfEach returns the last n decisions of each of the goroutines that made the last decisions.
func lastOfEach(script schedule.Decisions, n int) (part schedule.Decisions) {
	const maxTasks = 16 // a test may start a goroutine for each message
	taken := map[uint64]int{}
	for _, d := range slices.Backward(script) {
		count, isKnown := taken[d.At.Task]
		if count < n && (isKnown || len(taken) < maxTasks) {
			taken[d.At.Task]++
			part = append(part, d)
		}
	}
	slices.Reverse(part)
	return part
}

// longestFirst sorts decisions by the time until their goroutine's next one, which bounds how long it has waited.
func longestFirst(script schedule.Decisions) schedule.Decisions {
	if len(script) == 0 {
		return nil
	}
	end := script[len(script)-1].Time
	next := map[uint64]sim.Time{}
	waits := map[schedule.Decision]sim.Time{}
	for _, d := range slices.Backward(script) {
		waits[d] = cmp.Or(next[d.At.Task], end) - d.Time
		next[d.At.Task] = d.Time
	}
	return slices.SortedStableFunc(slices.Values(script), func(a, b schedule.Decision) int { return cmp.Compare(waits[b], waits[a]) })
}

func inOrder(script schedule.Decisions) schedule.Decisions {
	return slices.SortedStableFunc(slices.Values(script), func(a, b schedule.Decision) int { return cmp.Compare(a.Time, b.Time) })
}

// allUntilIdle returns a script in which each goroutine that waited for another waits until all others are blocked.
func allUntilIdle(script schedule.Decisions) schedule.Decisions {
	all := slices.Clone(script)
	for i, d := range all {
		if d.Delay == 0 {
			all[i] = untilIdle(d)
		}
	}
	return all
}
