package fault

import (
	"iter"

	"lightcone/sim"
)

// Law is a fault generator: a source of outages. This package provides several, and you can implement your own.
type Law interface {
	// Validate reports every problem with the generator, for a world with the given number of nodes.
	Validate(nodes int) error
	// Outages yields the outages that start in the window, in any order. All randomness must come from w.Rand. Use a
	// separate stream for each entity, so that one entity's outages do not depend on the number of others.
	Outages(w Window) iter.Seq[Outage]
}

// Outage is one fault that lasts from From until To, or forever if To is sim.Never. Undo(Action) ends it. An
// instantaneous fault, such as a clock step, happens at From.
type Outage struct {
	From, To sim.Time
	Action   sim.Action
}

// Undoer is an action that provides the action that reverses it.
type Undoer = sim.Undoer

// Undo returns the action that ends the effect of a, or nil if there is none.
func Undo(a sim.Action) sim.Action { return sim.Undo(a) }
