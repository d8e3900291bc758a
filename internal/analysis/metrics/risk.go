package metrics

import (
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/protocols/declare"
)

// AspectOfDamage returns the aspect of a goal that bounds a metric of damage.
func AspectOfDamage(metric string) caveats.Aspect {
	switch metric {
	case declare.WritesLost, RecoveryPoint:
		return caveats.Loss
	case declare.StaleReads:
		return caveats.Staleness
	}
	return caveats.Data
}

// UnseenDamage returns the note for a goal on a metric of which no run has shown any. Runs without damage meet a goal only if the
// store rules that damage out, since they may otherwise have lacked its cause. It returns nil for such a store, and for other
// metrics than lost writes, their span and stale reads.
func UnseenDamage(in declare.Instance, metric string) []caveats.Note {
	var damage, advice string
	switch AspectOfDamage(metric) {
	case caveats.Loss:
		damage = declare.WritesLost
		advice = "the store may lose writes, but no run lost one; try other faults, such as a partition and then a crash"
	case caveats.Staleness:
		damage = declare.StaleReads
		advice = "the store allows stale reads, but no run had one; try other faults, such as a partition, or clients in several sites"
	default:
		return nil
	}
	if slices.Contains(in.Promises, "linearizable") || slices.Contains(in.RulesOut, damage) {
		return nil
	}
	return []caveats.Note{hiddenRisk(advice)}
}

// Hint returns the store's own warning that a run has not done the damage which its parameters allow, or nil. value returns one
// of the run's metrics.
func Hint(in declare.Instance, value func(metric string) float64) []caveats.Note {
	if in.Unshown == nil {
		return nil
	}
	hint := in.Unshown(value)
	if hint == "" {
		return nil
	}
	note := hiddenRisk(hint)
	// A hint concerns the damage that would have silenced it. If neither does, it concerns both.
	for _, damage := range []string{declare.WritesLost, declare.StaleReads} {
		withDamage := func(metric string) float64 {
			if metric == damage {
				return 1
			}
			return value(metric)
		}
		if in.Unshown(withDamage) != hint {
			note.Only |= AspectOfDamage(damage)
		}
	}
	return []caveats.Note{note}
}

func hiddenRisk(advice string) caveats.Note {
	return caveats.New(caveats.Setup, "the setup hides a risk").More(": " + advice).About(caveats.HiddenRisk)
}
