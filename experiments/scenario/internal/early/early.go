// Package early lets the faults of an edited run hit an Init, as those of the adversary can under simtest.Hunt.
package early

import (
	"slices"

	"lightcone/models/fault"
	"lightcone/sim"
)

// Split takes out of a plan the actions that precede the first Init: a crash inside a handler, or a lie, that is due at time 0.
// The fault applies those. In a world with that fault, such a crash of a node that is down interrupts the Init of its restart.
func Split(plan fault.Plan, liars map[string]sim.Liar) (first sim.Fault, rest fault.Plan) {
	var actions []sim.Action
	rest = slices.DeleteFunc(slices.Clone(plan), func(e sim.At) bool {
		isEarly := e.Time == 0 && changesInit(e.Action, liars)
		if isEarly {
			actions = append(actions, e.Action)
		}
		return isEarly
	})
	return beforeInit{actions}, rest
}

func changesInit(a sim.Action, liars map[string]sim.Liar) bool {
	switch a := a.(type) {
	case sim.CrashDuring:
		return true
	case sim.Lie:
		return liars[a.How] != nil // the world can report an unknown liar only in a step
	}
	return false
}

// beforeInit is a screener that lets every action pass. The world plans a crash for a node that is down only if it has a screener.
type beforeInit struct{ actions []sim.Action }

// Next implements sim.Fault. The world calls it before any Init.
func (f beforeInit) Next(_ sim.Time, v sim.View, _ *sim.Rand) (sim.Time, sim.Action, bool) {
	for _, a := range f.actions {
		a.Apply(&sim.Control{View: v})
	}
	return 0, nil, false
}

func (beforeInit) ScreenAction(*sim.Control, sim.Action) bool { return false }
func (beforeInit) IsScreening() bool                          { return false }
func (beforeInit) Excuses(sim.NodeID) bool                    { return false }
func (beforeInit) LastStep() sim.Time                         { return sim.Never }
