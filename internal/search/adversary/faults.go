package adversary

import "lightcone/sim"

// Faults is a set of the faults that the adversary injects only on request.
type Faults uint

// Package simtest documents the faults up to LastingFaults.
const (
	Pauses Faults = 1 << iota
	WallSteps
	SlowWrites
	TornWrites
	LostDisks
	CorruptDisks
	Lies
	LastingFaults

	// These are exceptions to Model.ReliableLinks, with which one way of losing messages can be tested alone.

	Losses     // single messages, and all messages of one type on some links
	Partitions // all messages on some links
	Omissions  // the messages from or to a faulty node
)

// Has reports whether the set has any of the given faults.
func (f Faults) Has(some Faults) bool { return f&some != 0 }

// faultOf returns the fault that an action stands for, or 0.
func faultOf(a sim.Action) Faults {
	switch a.(type) {
	case sim.Pause:
		return Pauses
	case sim.StepWall:
		return WallSteps
	case sim.TearWrites:
		return TornWrites
	case sim.LoseDisk, sim.OldDisk:
		return LostDisks
	case sim.Rot:
		return CorruptDisks
	case sim.Lie:
		return Lies
	case sim.OmitSends, sim.OmitReceives:
		return Omissions
	}
	return 0
}
