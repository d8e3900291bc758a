package notes

import (
	"slices"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/protocols/meter"
	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// Damage returns a caveat for each metric that shows lost writes, two primaries or stale reads.
func Damage(metrics ...declare.Measure) (list []caveats.Note) {
	for _, m := range metrics {
		if !(m.Value > 0) {
			continue
		}
		switch m.Name {
		case declare.WritesLost:
			list = append(list, lostWrites().Detail(": the latest primary lacks %s", prose.Count(int(m.Value), "write")))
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

// isHarmless reports whether a replaced primary is known to have acknowledged no write. Any stale read has its own caveat.
func isHarmless(metrics []declare.Measure) bool {
	return slices.ContainsFunc(metrics, func(m declare.Measure) bool {
		return m.Name == "writes acknowledged by a stale primary" && m.Value == 0
	})
}

// LostWrites returns a caveat if, for some key, every replica ends with an older value than an acknowledged write gave
// it. It misses a lost write whose key was written again.
func LostWrites(h check.History, replicas []check.Replica, end sim.Time) []caveats.Note {
	kept := keptKeys(h, replicas)
	writes := map[string]check.History{}
	for i := range h {
		if op := &h[i]; op.Op.Kind.Writes() && !kept[op.Op.Key] {
			writes[op.Op.Key] = append(writes[op.Op.Key], *op)
		}
	}
	keys := 0
	for key, ofKey := range writes {
		if staleEverywhere(key, ofKey, replicas, end) {
			keys++
		}
	}
	if keys == 0 {
		return nil
	}
	return []caveats.Note{lostWrites().Detail(": for %s, no replica that is up ends with the latest write", prose.Count(keys, "key"))}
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

// staleEverywhere reports whether a read of a key after the run would be stale at every replica.
func staleEverywhere(key string, writes check.History, replicas []check.Replica, end sim.Time) bool {
	h := slices.Clip(writes)
	for _, r := range replicas {
		value, found := r.State[key]
		h = append(h, check.Operation{
			Op:      check.Op{Kind: check.Get, Key: key},
			Outcome: check.OK,
			Result:  check.Result{Value: value, Found: found},
			Invoke:  end + 1,
			Return:  end + 1,
		})
	}
	stale := int(meter.StaleReads(h, 0).Part)
	return stale > 0 && stale == len(replicas)
}
