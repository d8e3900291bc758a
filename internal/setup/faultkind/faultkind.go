// Package faultkind says what a scenario's kind of fault, such as "disk-lost", does to a node. The answers follow from the
// engine's row for the fault's action (sim.ActionKind), so a new kind needs no entry here. An unknown kind does nothing.
package faultkind

import (
	"lightcone/models/fault"
	"lightcone/sim"
)

// TakesDown reports whether a kind of fault ends the node's process, so that the node needs a restart. A failpoint does not
// count, since only some of its actions do.
func TakesDown(kind string) bool { return Repair(kind) == "recover" }

// LosesData reports whether a kind of fault can destroy data that was durable.
func LosesData(kind string) bool {
	row := sim.KindOf(actionOf(kind))
	return row != nil && row.LosesData
}

// ReplacesDisk reports whether a kind of fault restarts the node with another disk: an empty one, or a backup.
func ReplacesDisk(kind string) bool { return TakesDown(kind) && LosesData(kind) }

// Repair returns the kind of fault that ends the given kind: "recover", "resume" or "heal". It returns "" for a kind that
// does not last. A stop has no end of its own, but a recover still restarts its node.
func Repair(kind string) string {
	switch sim.Undo(actionOf(kind)).(type) {
	case sim.Recover:
		return "recover"
	case sim.Resume:
		return "resume"
	case sim.Heal:
		return "heal"
	}
	return ""
}

// actionOf returns an action of the type that a kind of fault injects, or nil if there is no such kind.
func actionOf(kind string) sim.Action {
	form, ok := fault.FormOf(kind)
	if !ok {
		return nil
	}
	return form.Sample()
}
