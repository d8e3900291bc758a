package simtest

import (
	"slices"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Correct code makes progress only with the test's requests, repairs and time. A run that is minimized for a lack of progress
// keeps them. A run that is minimized for another failure may lose them, and is then no test of progress.

// needsProgress reports whether correct code could have a failure in a run that lacks those things. Options.Check may ask
// for anything.
func needsProgress(s search.Symptom) bool {
	return !s.IsSafety() || s.StandsForLiveness || s.Text == checkSymptom
}

// ignores reports whether a failure does not count in the run of a saved case, or in another run with its faults.
func (s *swarm) ignores(c *savedCase, failure search.Symptom) bool {
	if !s.mayLoseProgress() || !needsProgress(failure) || c.wasSavedFor(failure) {
		return false
	}
	// If the case's own liveness property has been renamed, any other may be it.
	_, isGone := c.removedProperty(s.properties)
	return !isGone || c.verdictOfProperty() != sim.Liveness
}

// wasSavedFor reports whether a failure is that of the case's own property or check. Its cause may differ, since an edit may
// have changed only the words of an error.
func (c *savedCase) wasSavedFor(failure search.Symptom) bool {
	own := search.Identity(c.Symptom)
	if c.Recurrence != nil {
		own = c.Recurrence.Failure
	}
	withoutCause := search.Identity(failure.Text)
	return own == withoutCause || strings.HasPrefix(own, withoutCause+": ")
}

// countedFailures returns the failures of a saved case's run that count against the code.
func (s *swarm) countedFailures(c *savedCase, o *search.Outcome) []search.Symptom {
	isIgnored := func(failure search.Symptom) bool { return s.ignores(c, failure) }
	return slices.DeleteFunc(slices.Clone(o.Symptoms()), isIgnored)
}

func (d *seeded) mayLoseProgress() bool { return true }

// keepingProgress need not compare the lengths, since Run does not shorten such a run.
func (d *seeded) keepingProgress(original search.Trial, symptom string) func(search.Trial) bool {
	needed := entriesWhere(original.Faults, isRequest)
	// A failure without any fault may be a bug. But a property such as "the backup takes over" also needs the test's crash.
	control := original
	control.Edited = true
	control.Faults = needed
	control.MessageFaults = []sim.MessageName{}
	if a, err := d.execute(control, watch{}); err == nil && a.outcome().Shows(symptom) {
		scheduled := actions.Scheduled(d.config(original, watch{}).Faults...)
		needed = entriesWhere(original.Faults, func(e sim.At) bool { return isRequest(e) || hasEntry(scheduled, e) })
	}
	return func(edited search.Trial) bool {
		isMissing := func(e sim.At) bool { return !hasEntry(edited.Faults, e) }
		lacksRepair := func(e sim.At) bool { return isRepaired(original.Faults, e) && !isRepaired(edited.Faults, e) }
		return !slices.ContainsFunc(needed, isMissing) && !slices.ContainsFunc(edited.Faults, lacksRepair)
	}
}

// isRepaired reports whether a schedule undoes one of its faults.
func isRepaired(s sim.Schedule, fault sim.At) bool {
	undo := sim.Undo(fault.Action)
	if undo == nil {
		return false
	}
	_, isHealed := undo.(sim.Heal)
	return slices.ContainsFunc(s, func(e sim.At) bool {
		healsAll := sameAction(e.Action, sim.Heal{})
		return e.Time >= fault.Time && (sameAction(e.Action, undo) || isHealed && healsAll)
	})
}

// mayLoseProgress is usually false, since a hunt repairs every fault itself, and measures how long to wait.
func (h *hunter) mayLoseProgress() bool { return h.hasOwnSettle || len(h.cfg.Faults) > 0 }

// keepingProgress compares only the time, since lacksNeededAction keeps the requests. HuntOptions.Settle starts when the faults
// end, so it may be enough only after faults of the original length.
func (h *hunter) keepingProgress(original search.Trial, _ string) func(search.Trial) bool {
	return func(edited search.Trial) bool { return !h.hasOwnSettle || edited.Until >= original.Until }
}
