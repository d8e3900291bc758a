package kit

import (
	"fmt"

	"lightcone/sim"
)

// OfEach returns an invariant that must hold for each process. A process is checked after each of its own steps.
func OfEach[P any](name string, wrong func(sim.View, P) error) sim.Property {
	return sim.Property{Name: name, Check: func(v sim.View) error {
		for id, p := range Up[P](v) {
			if v.Touched() != id && v.Touched() != sim.Nobody {
				continue
			}
			if err := wrong(v, p); err != nil {
				return fmt.Errorf("%v %w", id, err)
			}
		}
		return nil
	}}
}

// OfPairs returns an invariant that must hold for every ordered pair of processes.
func OfPairs[P any](name string, wrong func(v sim.View, p, q P) error) sim.Property {
	return sim.Property{Name: name, Check: func(v sim.View) error {
		for i, p := range Up[P](v) {
			for j, q := range Up[P](v) {
				if i == j {
					continue
				}
				if err := wrong(v, p, q); err != nil {
					return fmt.Errorf("%v and %v: %w", i, j, err)
				}
			}
		}
		return nil
	}}
}

// AtRest checks a property only while no message is in flight. In a protocol that is driven only by messages, this
// checks liveness: anything that has not happened by then never will.
func AtRest(p sim.Property) sim.Property {
	return sim.Property{Name: p.Name, Liveness: true, Check: func(v sim.View) error {
		if v.Stats().InFlight > 0 {
			return nil
		}
		return p.Check(v)
	}}
}
