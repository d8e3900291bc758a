package explore

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	search "lightcone/sim/explore"
)

// alone returns the invariant that no two nodes have a role at the same time.
func alone(role string) sim.Property {
	return sim.Property{Name: "one " + role, Check: func(v sim.View) error {
		if ids := v.Holders(role); len(ids) > 1 {
			return fmt.Errorf("%v and %v are both %s", ids[0], ids[1], role)
		}
		return nil
	}}
}

// reportAssumptions rewrites the claims for properties made by declare.Outside, which the search treats as coverage
// goals. An assumption that no run broke is not listed. If a run broke one, the search stopped there and cannot pass.
func reportAssumptions(r *search.Result) {
	r.Claims = slices.DeleteFunc(r.Claims, func(c search.Claim) bool {
		return declare.IsOutside(c.Name) && c.Verdict == sim.Unseen
	})
	if !slices.ContainsFunc(r.Claims, func(c search.Claim) bool { return declare.IsOutside(c.Name) }) {
		return
	}
	r.Verdict = max(r.Verdict, sim.Undecided)
	r.Exhaustive = false
	for i := range r.Claims {
		switch c := &r.Claims[i]; {
		case declare.IsOutside(c.Name):
			c.Verdict = sim.Undecided
			c.Detail = "happens in some run; the protocol guarantees nothing after that, so the search stops there"
		case c.Verdict == sim.Pass:
			c.Detail += " within the model"
		}
	}
}

// ofClients reports whether a trace annotation records a client's invocation or response.
func ofClients(note any) bool {
	switch note.(type) {
	case kv.Invoked, kv.Returned:
		return true
	}
	return false
}

// historyChecker adapts a consistency check so that the model checker can run it on the history so far. Events at the same
// instant are ordered by the step in which they occurred.
func historyChecker(c check.Check, o check.Options, nodes int) search.Judge {
	return search.Judge{Name: c.Name, Check: func(notes []sim.Event) error {
		ranked := slices.Clone(notes)
		for i := range ranked {
			ranked[i].Time = sim.Time(i + 1)
		}
		r := c.Run(history(ranked, nodes), o)
		if r.Verdict == check.Holds {
			return nil
		}
		if r.Verdict != check.Violated {
			return search.ErrUndecided
		}
		if timed := c.Run(history(notes, nodes), o); timed.Verdict == check.Violated {
			r = timed // its detail has the run's real times
		}
		return errors.New(r.Detail)
	}}
}

func history(notes []sim.Event, nodes int) check.History {
	r := kv.NewRecorder()
	r.Observe(&sim.Event{ID: 1, Kind: sim.Init, Node: sim.NodeID(nodes - 1)}) // tells the recorder the node count, from which it numbers client incarnations
	for i := range notes {
		r.Observe(&notes[i])
	}
	return r.History(sim.Never)
}
