package search

import (
	"slices"

	"lightcone/sim"
)

// Class is what a failure needs: a sim.FaultClass, or NoFault.
type Class string

// The classes.
const (
	Crashes       = Class(sim.ClassCrash)
	NetworkFaults = Class(sim.ClassNetwork)
	Pauses        = Class(sim.ClassPause)
	DiskFaults    = Class(sim.ClassDisk)
	ClockFaults   = Class(sim.ClassClock)
	OtherFaults   = Class(sim.ClassOther)

	// NoFault is what a failure needs if it occurs without any fault.
	NoFault Class = "no fault"
)

// Classes returns the classes of faults, starting with those that failures need most often.
func Classes() []Class {
	return []Class{Crashes, NetworkFaults, Pauses, DiskFaults, ClockFaults, OtherFaults}
}

// classOf returns the class of an action, or "" if it is no fault.
func classOf(a sim.Action) Class {
	_, class := sim.Classify(a)
	if class != "" && !slices.Contains(Classes(), Class(class)) {
		return OtherFaults // grouping never removes a made-up class, so its failures would seem to need no fault
	}
	return Class(class)
}

// withoutClasses returns a trial, which must list its faults, without those of some classes.
func withoutClasses(t Trial, classes ...Class) Trial {
	kept := slices.DeleteFunc(Outages(t.Faults), func(outage sim.Schedule) bool {
		return slices.Contains(classes, classOf(outage[0].Action))
	})
	t.Edited = true
	t.Faults = Merge(kept...)
	if slices.Contains(classes, NetworkFaults) {
		t.MessageFaults = []sim.MessageName{}
	}
	return t
}
