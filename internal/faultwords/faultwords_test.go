package faultwords

import (
	"testing"

	"lightcone/internal/actions"
	"lightcone/sim"
)

func TestHoldsAndBlocksAreDescribed(t *testing.T) {
	for _, c := range []struct {
		text string
		is   sim.Impairment
		want string
	}{
		{"hold {n0} -/> {n1} type Prepare sent within 1s as h", sim.Impairment{Type: sim.Holding},
			"the network begins to hold back the Prepare messages from n0 to n1 (those sent within 1s)"},
		{"block {n0} | {n1}", sim.Impairment{Type: sim.Blocking}, "the network begins to drop the messages between n0 and n1"},
		{`block all type "x: heal y"`, sim.Impairment{Type: sim.Blocking}, "the network begins to drop the x: heal y messages"},
		{"heal h", sim.Impairment{Type: sim.Holding, Healed: true}, "the network releases the messages that it held back"},
		{"heal k", sim.Impairment{Type: sim.Blocking, Healed: true}, "the network stops dropping messages"},
	} {
		if got := (Teller{}).Clause(sim.Nobody, actions.OfEvent(c.text), c.text, &c.is); got != c.want {
			t.Errorf("%s: got %q, want %q", c.text, got, c.want)
		}
	}
}
