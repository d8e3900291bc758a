package engine

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine/internal/causes"
	"lightcone/sim"
	"lightcone/sim/check"
)

// experience summarizes the client history, or returns "" if it is empty.
func (f findings) experience(o *scenario.Outcome) string {
	if len(o.History) == 0 {
		return ""
	}
	var succeeded, failed, pending int
	unknown := map[string]int{} // by ending
	for i := range o.History {
		switch op := &o.History[i]; {
		case op.Outcome == check.OK:
			succeeded++
		case op.Outcome == check.Failed:
			failed++
		case f.watch.HasEnded(i):
			unknown[unknownEnding(f.watch, i)]++
		default:
			pending++
		}
	}
	parts := []string{fmt.Sprintf("%d of %s succeeded", succeeded, document.Counting(len(o.History), "client operation"))}
	count := func(n int, what string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, what))
		}
	}
	count(failed, "failed")
	for _, ending := range slices.Sorted(maps.Keys(unknown)) {
		count(unknown[ending], ending)
	}
	count(pending, "had not finished when the run ended")
	count(len(f.stale), "returned stale data")
	count(len(f.forged), "returned a value that nobody wrote")
	return strings.Join(parts, "; ") + "." + longestGap(o.History)
}

// unknownEnding says how an operation of the history ended if its outcome is unknown.
func unknownEnding(watch *causes.Watch, operation int) string {
	if answer := watch.LastAnswer(operation); answer != "" {
		return "got the answer “" + answer + "”"
	}
	return "timed out"
}

// longestGap describes the longest period without a successful operation, if it stands out.
func longestGap(h check.History) string {
	gap, found := outage.Conspicuous(h)
	if !found {
		return ""
	}
	length := roughly(gap.To - gap.From)
	if gap.Open {
		length = "at least " + length
	}
	return fmt.Sprintf(" None succeeded for %s, starting at %s.", length, roughly(gap.From))
}

// forgedReads finds the reads of a value that nobody wrote, by their index. It leaves out the keys that are appended to.
func forgedReads(h check.History) map[int]bool {
	type written struct{ key, value string }
	values, isAppended := map[written]bool{}, map[string]bool{}
	for _, op := range h {
		values[written{op.Op.Key, op.Op.Value}] = true
		isAppended[op.Op.Key] = isAppended[op.Op.Key] || op.Op.Kind == check.Append
	}
	forged := map[int]bool{}
	for i, op := range h {
		isRead := op.Op.Kind == check.Get && op.Outcome == check.OK && !isAppended[op.Op.Key]
		if isRead && op.Result.Value != "" && !values[written{op.Op.Key, op.Result.Value}] {
			forged[i] = true
		}
	}
	return forged
}

// staleReads finds the reads that missed a write: the write finished before the read began, and began after the write that
// the read saw had finished. It maps the index of each such read to the index of the write. Only keys that are changed by
// nothing but puts are examined.
func staleReads(h check.History) map[int]int {
	type written struct{ key, value string }
	settled, other := map[written]sim.Time{}, map[string]bool{} // settled: when the last put of that value returned
	var finished []int                                          // the successful puts
	for i := range h {
		switch op := &h[i]; op.Op.Kind {
		case check.Get:
		case check.Put:
			w := written{op.Op.Key, op.Op.Value}
			settled[w] = max(settled[w], op.Return)
			if op.Outcome == check.OK {
				finished = append(finished, i)
			}
		default:
			other[op.Op.Key] = true
		}
	}
	sort.SliceStable(finished, func(i, j int) bool { return h[finished[i]].Return < h[finished[j]].Return })
	stale, newest := map[int]int{}, map[string]int{} // newest: by key, the finished put that began last
	for i := range h {                               // a history is in order of invocation
		read := &h[i]
		for ; len(finished) > 0 && h[finished[0]].Return < read.Invoke; finished = finished[1:] {
			key := h[finished[0]].Op.Key
			newest[key] = max(newest[key], finished[0])
		}
		missed, ok := newest[read.Op.Key]
		if !ok || read.Op.Kind != check.Get || read.Outcome != check.OK || other[read.Op.Key] {
			continue
		}
		if seen, ok := settled[written{read.Op.Key, read.Result.Value}]; ok && seen < h[missed].Invoke || !read.Result.Found {
			stale[i] = missed
		}
	}
	return stale
}
