package lock

import (
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// TestModelCheck tries every run of two clients for 290 ms, with any delays up to 10 ms and one pause of any length.
// That is enough to find the planted bug.
//
// A lease depends on time, so this is the timed search. For a protocol that does not read its clock, the untimed search
// goes much further:
//
//	explore.Options{Untimed: true, Budget: explore.Budget{Crashes: 1}, Bounds: explore.Bounds{Timeouts: 2}}
func TestModelCheck(t *testing.T) {
	r, err := explore.Search(sim.Config{
		Nodes:      3,
		New:        func(sim.NodeID) sim.Process { return &Process{Params: defaults()} },
		Properties: properties(),
		Until:      290 * sim.Millisecond,
	}, explore.Options{
		Budget: explore.Budget{Pauses: 1},
		Delay: func(_, _ sim.NodeID) explore.Window {
			return explore.Window{Min: time.Millisecond, Max: 10 * time.Millisecond}
		},
		More: func(_, _ int) bool { return !t.Failed() }, // stop after a t.Error in a handler or a property
	})
	if err == nil {
		err = r.Err()
	}
	if err != nil {
		t.Fatal(err)
	}
}
