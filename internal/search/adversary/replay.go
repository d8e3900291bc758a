package adversary

import (
	"slices"

	"lightcone/sim"
)

// Replay returns the faults that repeat a list of actions, given the test's own faults. An action of one of the test's own
// schedules keeps its place in that schedule, since the moment at which it is queued decides its ties.
func (g *Guard) Replay(actions sim.Schedule, own []sim.Fault) []sim.Fault {
	rest := slices.Clone(actions)
	var schedules []sim.Schedule
	for _, f := range own {
		if schedule, isSchedule := f.(sim.Schedule); isSchedule {
			schedules = append(schedules, slices.Clone(schedule))
		}
	}
	// Several schedules may act at one time, so equal actions are matched first. The guard may have changed any other.
	var unmatched []*sim.At
	for _, schedule := range schedules {
		for i := range schedule {
			isEqual := func(a sim.Action) bool { return a.String() == schedule[i].Action.String() }
			if !take(&rest, &schedule[i], isEqual) {
				unmatched = append(unmatched, &schedule[i])
			}
		}
	}
	for _, entry := range unmatched {
		if !take(&rest, entry, func(sim.Action) bool { return true }) {
			entry.Action = step(func(*sim.Control) {}) // it queues the next entry when the original did
		}
	}
	faults := []sim.Fault{g.Fault(rest)}
	for _, schedule := range schedules {
		faults = append(faults, g.Fault(schedule))
	}
	return faults
}

// take moves the first action of a list that has the time of an entry, and that fits, into that entry. It reports whether there
// was one.
func take(actions *sim.Schedule, entry *sim.At, fits func(sim.Action) bool) bool {
	if entry.Time == 0 { // the adversary acts at time 0 too, and the order of the list holds there
		return false
	}
	i := slices.IndexFunc(*actions, func(a sim.At) bool { return a.Time == entry.Time && fits(a.Action) })
	if i < 0 {
		return false
	}
	*entry = (*actions)[i]
	*actions = slices.Delete(*actions, i, i+1)
	return true
}
