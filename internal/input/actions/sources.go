package actions

import "lightcone/sim"

// Validate checks a source of faults as sim.New does. A wrapper of a sim.Fault must pass that check on.
func Validate(f sim.Fault, nodes int) error {
	if v, ok := f.(interface{ Validate(nodes int) error }); ok {
		return v.Validate(nodes)
	}
	return nil
}

// Scheduled returns the actions that have fixed times, source by source.
func Scheduled(sources ...sim.Fault) (all sim.Schedule) {
	for _, f := range sources {
		switch f := f.(type) {
		case sim.Schedule:
			all = append(all, f...)
		case interface{ Scheduled() sim.Schedule }:
			all = append(all, f.Scheduled()...)
		}
	}
	return all
}
