package notes

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// Damage returns a caveat for each metric that shows lost writes, two primaries or stale reads. hasPrimary says whether a
// primary is running, with whose log the lost writes were compared.
func Damage(hasPrimary bool, metrics ...declare.Measure) (list []caveats.Note) {
	for _, m := range metrics {
		if !(m.Value > 0) {
			continue
		}
		switch m.Name {
		case declare.WritesLost:
			list = append(list, countedLoss(m, hasPrimary))
		case declare.TwoPrimaries:
			overlap := time.Duration(m.Value * float64(time.Second))
			if isHarmless(metrics) {
				list = append(list, caveats.New(caveats.Doubtful, "two nodes claimed to be primary at once").
					Detail(": the old one acknowledged no write in those %v", brief.Time(overlap)))
			} else {
				list = append(list, caveats.New(caveats.Damage, "there were two primaries at once").
					Detail(": both claimed the role for %v", brief.Time(overlap)))
			}
		case meter.StaleName:
			list = append(list, caveats.New(caveats.Damage, "clients read stale data").About(caveats.StaleReads).
				Detail(": %.0f of %s missed an acknowledged write", m.Part, prose.Count(int(m.Whole), "read")))
		}
	}
	return list
}

func lostWrites() caveats.Note {
	return caveats.New(caveats.Damage, "acknowledged writes were lost").About(caveats.LostWrites)
}

// countedLoss returns the caveat for a positive count of lost writes.
func countedLoss(lost declare.Measure, hasPrimary bool) caveats.Note {
	writes := prose.Count(int(lost.Value), "write")
	if hasPrimary {
		return lostWrites().Detail(": the latest primary lacks %s", writes)
	}
	return lostWrites().Detail(": the store lacks %s", writes)
}

// stalePrimaryName is the name of a metric of primary-backup.
const stalePrimaryName = "writes acknowledged by a stale primary"

// isHarmless reports whether a replaced primary is known to have acknowledged no write. Any stale read has its own caveat.
func isHarmless(metrics []declare.Measure) bool {
	return slices.ContainsFunc(metrics, func(m declare.Measure) bool {
		return m.Name == stalePrimaryName && m.Value == 0
	})
}

// LostWrites returns the caveat for a result of [MissingWrites]. isUnnoticed says that a violation ended the run while its
// history was still correct.
func LostWrites(missing int, isUnnoticed bool) caveats.Note {
	note := lostWrites().Detail(": the store lacks at least %s", prose.Count(missing, "write"))
	if isUnnoticed {
		return note.Detail("; the run stopped before any client could notice")
	}
	return note
}

// MissingWrites counts the acknowledged writes that came after the value with which their key ends on every replica. It
// misses a lost write whose key was written again.
func MissingWrites(h check.History, replicas []check.Replica) (missing int) {
	if len(replicas) == 0 {
		return 0
	}
	kept := keptKeys(h, replicas)
	writes := map[string]check.History{}
	for i := range h {
		if op := &h[i]; mayHaveWritten(op) && !kept[op.Op.Key] {
			writes[op.Op.Key] = append(writes[op.Op.Key], *op)
		}
	}
	for key, ofKey := range writes {
		survivor := sim.Time(-1)
		for _, r := range replicas {
			value, found := r.State[key]
			survivor = max(survivor, writtenBy(ofKey, value, found))
		}
		for _, op := range ofKey {
			deletedNothing := op.Op.Kind == check.Delete && !op.Result.Found
			if op.Outcome == check.OK && op.Invoke > survivor && !deletedNothing {
				missing++
			}
		}
	}
	return missing
}

func mayHaveWritten(op *check.Operation) bool {
	isRefused := op.Op.Kind == check.CompareAndSwap && op.Outcome == check.OK && !op.Result.Swapped
	return op.Op.Kind.Writes() && op.Outcome != check.Failed && !isRefused
}

// keptKeys finds the keys that need no search, which are nearly all: the last write is a put that may have succeeded, and
// some replica ends with its value.
func keptKeys(h check.History, replicas []check.Replica) map[string]bool {
	kept := map[string]bool{}
	for i := len(h) - 1; i >= 0; i-- {
		op := &h[i]
		if _, hasLaterWrite := kept[op.Op.Key]; hasLaterWrite || !op.Op.Kind.Writes() || op.Outcome == check.Failed {
			continue
		}
		kept[op.Op.Key] = op.Op.Kind == check.Put && slices.ContainsFunc(replicas, func(r check.Replica) bool {
			value, found := r.State[op.Op.Key]
			return found && value == op.Op.Value
		})
	}
	return kept
}

// writtenBy returns the time by which every write of a key that can explain its state had returned. That is -1 for the
// initial state, and sim.Never if the outcome of such a write is unknown, or if nothing explains the state.
func writtenBy(writes check.History, value string, found bool) sim.Time {
	latest := sim.Time(-1)
	for _, w := range writes {
		var explains bool
		switch w.Op.Kind {
		case check.Delete:
			explains = !found
		case check.Append:
			explains = found && strings.HasSuffix(value, w.Op.Value)
		default:
			explains = found && value == w.Op.Value
		}
		if explains {
			latest = max(latest, w.Return)
		}
	}
	if found && latest < 0 {
		return sim.Never
	}
	return latest
}
