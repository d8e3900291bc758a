package simtest

import (
	"slices"

	"lightcone/internal/search"
	"lightcone/sim"
)

// Correct code makes progress only with the test's requests, repairs and time. A run that is minimized for a lack of progress
// keeps them. A run that is minimized for another failure may lose them, and is then no test of progress.

// needsProgress reports whether correct code could have a failure in a run that lacks those things.
func needsProgress(s search.Symptom) bool { return !s.IsSafety() || s.Text == "check" }

// keepsPromises returns the condition for the edits of a trial that has such a failure.
func (d *seeded) keepsPromises(first search.Trial) func(search.Trial) bool {
	return func(t search.Trial) bool {
		return !slices.ContainsFunc(first.Faults, func(e sim.At) bool {
			if hasEntry(t.Faults, e) {
				return isRepaired(first.Faults, e) && !isRepaired(t.Faults, e)
			}
			return isRequest(e)
		})
	}
}

// keepsPromises needs to keep only the time, part of which follows from the length of the faults. A hunt repairs every fault
// itself, and lacksNeededAction keeps the requests.
func (h *hunter) keepsPromises(first search.Trial) func(search.Trial) bool {
	return func(t search.Trial) bool { return !h.hasOwnSettle || t.Until >= first.Until }
}

func (d *seeded) hasPromises() bool { return true }
func (h *hunter) hasPromises() bool { return h.hasOwnSettle || len(h.cfg.Faults) > 0 }

func isRepaired(s sim.Schedule, fault sim.At) bool {
	undo := sim.Undo(fault.Action)
	_, heals := undo.(sim.Heal)
	return undo != nil && slices.ContainsFunc(s, func(e sim.At) bool {
		return e.Time >= fault.Time && (sameAction(e.Action, undo) || heals && sameAction(e.Action, sim.Heal{}))
	})
}
