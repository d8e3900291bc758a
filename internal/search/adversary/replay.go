package adversary

import (
	"slices"

	"lightcone/sim"
)

// Replay returns the faults that repeat a list of actions, given the test's own faults. An action of one of the test's own
// schedules keeps its place in that schedule, since the moment at which it is queued decides its ties.
func (g *Guard) Replay(actions sim.Schedule, own []sim.Fault) []sim.Fault {
	rest := slices.Clone(actions)
	var schedules []sim.Fault
	for _, f := range own {
		if schedule, isSchedule := f.(sim.Schedule); isSchedule {
			schedules = append(schedules, g.Fault(takeScheduled(&rest, schedule)))
		}
	}
	return append([]sim.Fault{g.Fault(rest)}, schedules...)
}

// takeScheduled moves the actions at the times of a schedule out of a list, and returns them. The guard may have changed an
// action, so only its time identifies it. A time without an action gets an empty step, which queues the next entry when the
// original did.
func takeScheduled(actions *sim.Schedule, schedule sim.Schedule) (taken sim.Schedule) {
	for _, e := range schedule {
		i := slices.IndexFunc(*actions, func(a sim.At) bool { return a.Time == e.Time })
		if i < 0 || e.Time == 0 { // the adversary acts at time 0 too, and the order of the list holds there
			taken = append(taken, sim.At{Time: e.Time, Action: step(func(*sim.Control) {})})
			continue
		}
		taken = append(taken, (*actions)[i])
		*actions = slices.Delete(*actions, i, i+1)
	}
	return taken
}
