package program

import (
	"slices"

	"lightcone/internal/host/kernel"
	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// adapted returns a copy of the faults in which each scheduled action has its meaning for programs.
func (r *Run) adapted(faults []sim.Fault) []sim.Fault {
	faults = slices.Clone(faults)
	for i, f := range faults {
		if schedule, ok := f.(sim.Schedule); ok {
			schedule = slices.Clone(schedule)
			for k := range schedule {
				schedule[k].Action = r.adapt(schedule[k].Action)
			}
			faults[i] = schedule
		}
	}
	return faults
}

func (r *Run) adapt(action sim.Action) sim.Action {
	switch a := action.(type) {
	case sim.Reseed:
		return reseed{a, &r.startup}
	case sim.Crash:
		action = powerFailure{a, r.machine}
	case actions.Counted:
		if crash, ok := a.Action.(sim.Crash); ok {
			a.Action = powerFailure{crash, r.machine}
			action = a
		}
	}
	if r.cfg.Start.Timeout > 0 && !IsRepair(action) { // a repair does nothing if its fault was left out
		return onceReady{action, &r.startup}
	}
	return action
}

// IsRepair reports whether an action ends a fault.
func IsRepair(a sim.Action) bool {
	switch a := a.(type) {
	case sim.Recover, sim.Resume, sim.Heal:
		return true
	case actions.Counted:
		return IsRepair(a.Action)
	}
	return false
}

// onceReady is a fault that is left out unless the cluster has become ready before it.
type onceReady struct {
	sim.Action
	startup *startup
}

func (a onceReady) Apply(c *sim.Control) {
	if a.startup.readyAt < c.Now() {
		a.Action.Apply(c)
	}
}

// powerFailure is a crash that empties the page cache even if the world knows the node as down.
type powerFailure struct {
	sim.Crash
	machine *kernel.Machine
}

func (a powerFailure) Apply(c *sim.Control) {
	a.machine.PowerOff(c, a.Node)
	a.Crash.Apply(c)
}

// Undo returns the restart, as sim.Undo does for a plain crash.
func (a powerFailure) Undo() sim.Action { return sim.Recover(a.Crash) }

// reseed is a sim.Reseed that also reaches the kernel and the programs. Like a fault, it leaves the start of the cluster
// alone, so that a search does not blame the time that the start happened to take.
type reseed struct {
	sim.Reseed
	startup *startup
}

func (a reseed) Apply(c *sim.Control) {
	s := a.startup
	if s.cfg.Start.Timeout > 0 && s.readyAt == sim.Never {
		s.whenReady = a
		return
	}
	a.Reseed.Apply(c)
	s.machine.Reseed(a.Seed)
}

// NoFaultActed is the reason why runs without any of their faults are undecided.
const NoFaultActed = "no fault came before the end, and no failpoint triggered; run longer, or inject faults more often"

// ActsAtOnce reports whether an action is a fault that needs no failpoint to trigger.
func ActsAtOnce(a sim.Action) bool {
	if aimed, ok := a.(interface{ Sample() sim.Action }); ok { // such as fault.ByRole
		a = aimed.Sample()
	}
	_, onlyArms := a.(sim.Failpoints)
	return !onlyArms && !IsRepair(a)
}
