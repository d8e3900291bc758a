package property

import "lightcone/sim"

// NoPanics returns the property of a test that looks only for panics, as when the processes assert their own invariants.
//
// A panic fails any run, so the property has nothing to check itself. It states that the test is meant to have no other check.
// A search without any property, observer or check is undecided.
func NoPanics() sim.Property {
	return sim.Property{Name: "no handler panics", Check: func(sim.View) error { return nil }}
}
