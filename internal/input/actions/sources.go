package actions

import "lightcone/sim"

// Validate checks a source of faults as sim.New does. A wrapper of a sim.Fault must pass that check on.
func Validate(f sim.Fault, nodes int) error {
	if v, ok := f.(interface{ Validate(nodes int) error }); ok {
		return v.Validate(nodes)
	}
	return nil
}

// Scheduled returns the actions of a source of faults that have fixed times.
func Scheduled(f sim.Fault) sim.Schedule {
	switch f := f.(type) {
	case sim.Schedule:
		return f
	case interface{ Scheduled() sim.Schedule }:
		return f.Scheduled()
	}
	return nil
}
