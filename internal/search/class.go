package search

import (
	"context"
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

// Failure is what grouping keeps of a failing run.
type Failure struct {
	Seed     uint64
	Identity string
	Message  string
	Events   uint64

	// A caller may leave these out to save memory. The failure then joins the first group with its identity.
	Facts Facts
	Trial Trial // lists its faults
}

// FailureOf returns the record of a failing run.
func FailureOf(seed uint64, r Run) Failure {
	o := r.Outcome
	if !r.Trial.Edited && r.Trial.Faults == nil {
		r.Trial.Faults = o.Faults
	}
	return Failure{Seed: seed, Identity: Identity(o.Symptom), Message: o.Message, Events: o.Events, Facts: o.Facts, Trial: r.Trial}
}

// FailsWithout reports whether a failure still occurs without the faults of some classes. It takes at most one run.
//
// True proves that those faults are not needed. False is weaker, since removing a fault changes all that follows.
func (s *Search) FailsWithout(ctx context.Context, f Failure, classes ...Class) (bool, error) {
	if !slices.ContainsFunc(classes, f.Facts.hasClass) {
		return true, nil
	}
	t := withoutClasses(f.Trial, classes...)
	t.MaxEvents = max(t.MaxEvents, Room(f.Events))
	o, err := s.System.Run(ctx, t)
	if err != nil {
		return false, err
	}
	return o.hasIdentity(f.Identity), nil
}

func (o *Outcome) hasIdentity(identity string) bool {
	matches := func(symptom string) bool { return symptom != "" && Identity(symptom) == identity }
	return matches(o.Symptom) || slices.ContainsFunc(o.Also, matches)
}
