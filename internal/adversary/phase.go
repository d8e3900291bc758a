package adversary

import "lightcone/sim"

// Phase tells a liveness property whether the faults of its run have ended.
type Phase uint8

// The phases of a run.
const (
	NoHunt   Phase = iota // the run has no Liveness, so nothing is known about later faults
	Faulty                // faults go on, and the property's result is ignored
	Settling              // the faults have ended
)

// livenessKey is the key of a run's *Liveness in sim.View.Shared.
type livenessKey struct{}

// PhaseOf returns the phase of a run. Only the check of an Eventually property may call it.
func PhaseOf(v sim.View) Phase {
	switch l := *livenessOf(v); {
	case l == nil:
		return NoHunt
	case l.waiting:
		return Faulty
	}
	return Settling
}

// livenessOf returns the place in which a world keeps its Liveness.
func livenessOf(v sim.View) **Liveness {
	return v.Shared(livenessKey{}, func() any { return new(*Liveness) }).(**Liveness)
}
