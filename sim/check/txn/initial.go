package txn

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim/check"
)

// inferInitialValues finds the registers that had a value before the history began, and turns the reads of those values
// into reads of the initial version.
//
// A key's candidate is the only value that was read from it and never written, provided that no read returned null. A
// corrupt read looks the same, so a candidate is trusted only if it was read, from this key or from another, before any
// write to that key had completed.
func (a *analysis) inferInitialValues(given *string) {
	candidates := a.initialCandidates()
	trusted := a.readBeforeWritten(candidates)
	// If reads must be fresh, a late read cannot have returned the initial value, and is reported as garbage.
	fresh := a.rules.cycles(realtimeOrder) >= singleRW
	var examples []string
	a.eachRead(func(t int32, m *microOp) {
		if m.version == none || m.version != candidates[m.key] {
			return
		}
		value := a.versions[m.version].value
		if !trusted[identity(value)] {
			if a.foreignWrites || fresh && !a.txns[t].Uninvoked {
				return
			}
			if a.doubt == "" { // only the first doubt is reported
				a.doubtsInitial = true
			}
			a.doubts("%s after a write to that key had completed, and no transaction wrote %s, "+
				"so the read is either corrupt or a stale read of an initial value", a.read(t, m), show(value))
		}
		if given != nil && !a.foreignWrites && !slices.Contains([]string{"0", "", *given}, fmt.Sprint(value)) {
			if a.doubt == "" {
				a.doubtsInitial = true
			}
			a.doubts("%s, which no transaction wrote, so the read is either corrupt or of an initial value", a.read(t, m))
		}
		if k := &a.keys[m.key]; k.initial == nil {
			k.initial = value
			examples = append(examples, fmt.Sprintf("key %s = %s", show(k.name), show(value)))
		}
		m.version = none
	})
	const limit = 3
	examples = prose.Truncated(examples, limit)
	if len(examples) > 0 {
		a.notes = append(a.notes,
			"assuming that the database started with "+strings.Join(examples, ", ")+", which no transaction wrote")
	}
}

// initialCandidates returns, for each key, the version that may be its initial value, or none.
func (a *analysis) initialCandidates() []int32 {
	unwritten := make([][]int32, len(a.keys)) // up to two different versions, including none
	a.eachRead(func(_ int32, m *microOp) {
		written := m.version != none && a.versions[m.version].writer != none
		if u := unwritten[m.key]; !written && len(u) < 2 && !slices.Contains(u, m.version) {
			unwritten[m.key] = append(u, m.version)
		}
	})
	candidates := slices.Repeat([]int32{none}, len(a.keys))
	for k, u := range unwritten {
		if len(u) == 1 {
			candidates[k] = u[0]
		}
	}
	return candidates
}

// readBeforeWritten returns the values of the candidates that were read before any write to their key had completed.
func (a *analysis) readBeforeWritten(candidates []int32) map[any]bool {
	first := slices.Repeat([]int32{none}, len(a.keys)) // the writer of each key that completed first
	for t := range int32(len(a.txns)) {
		for _, m := range a.txns[t].micro {
			if m.write && a.txns[t].Outcome == check.OK {
				if w := first[m.key]; w == none || a.txns[t].end() < a.txns[w].end() {
					first[m.key] = t
				}
			}
		}
	}
	early := map[any]bool{}
	a.eachRead(func(t int32, m *microOp) {
		if m.version != none && m.version == candidates[m.key] && !a.completedBefore(first[m.key], t) {
			early[identity(a.versions[m.version].value)] = true
		}
	})
	return early
}

// completedBefore reports whether the history lists the completion of w, which may be none, before the start of t.
func (a *analysis) completedBefore(w, t int32) bool {
	switch {
	case w == none:
		return false
	case a.txns[t].Uninvoked:
		return w < t
	}
	return a.txns[w].end() < a.txns[t].Invoke
}
