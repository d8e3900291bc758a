package synod

import (
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Learning returns the property that every node that is up learns the outcome. A node that restarts gets the time catchUp
// to do so.
func Learning[P any](name string, catchUp time.Duration, learnt func(P) bool) sim.Property {
	return declare.Liveness{
		Unmet:   "never learned the outcome",
		Blocked: kit.Lacks(learnt),
		Enough:  func(v sim.View) bool { return len(kit.Where(v, learnt)) > v.Nodes()/2 },
		CatchUp: catchUp,
	}.Property(name)
}

// AllLearn checks that every node that is up has learned the outcome. Once a majority has, later restarts do not matter;
// use Learning to check those too.
func AllLearn[P any](learnt func(P) bool) func(sim.View) error {
	return Learning("", 0, learnt).Check
}
