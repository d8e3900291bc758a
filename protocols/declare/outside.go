package declare

import (
	"errors"
	"strings"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// Outside returns a property for an assumption that a scenario's faults can break, such as "a live member times out".
// The protocol promises nothing after that, so the run ends at the first step at which happened returns true. In a
// scenario the run is then undecided: it neither passes nor fails. The model checker does not search beyond that step.
//
// Invariants are still checked in that last step, and must excuse it themselves.
func Outside(event string, happened func(sim.View) bool) sim.Property {
	within := errors.New("the run stayed within this assumption")
	return sim.Property{Name: hunted.OutsidePrefix + event, Mode: sim.Sometimes, Ends: true, Check: func(v sim.View) error {
		if happened(v) {
			return nil
		}
		return within
	}}
}

// IsOutside reports whether the named property was made by Outside.
func IsOutside(name string) bool { return strings.HasPrefix(name, hunted.OutsidePrefix) }
