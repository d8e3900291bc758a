package fault

import (
	"fmt"

	"lightcone/sim"
)

// This file has the reboots of a node that is picked during the run (ByRole.Reboots). Another fault may restart that node before
// the planned end. The clock is therefore reset as soon as the node is down, and again shortly before that end.

func isReboot(by deferred) bool {
	role, isByRole := by.(ByRole)
	return isByRole && role.Reboots
}

// isMidway reports whether a crash waits for a handler to interrupt.
func isMidway(crash sim.Action) bool {
	_, ok := crash.(sim.CrashDuring)
	return ok
}

// planReboot arranges the resets of the clock for a crash that has just been injected.
func planReboot(c *sim.Control, node sim.NodeID, crash sim.Action, end sim.Time) {
	for _, e := range plannedResets(node, crash, c.Now(), end) {
		c.Later(e.Time, e.Action)
	}
	if isMidway(crash) {
		c.Arm(resetOnCrash{node: node, end: end})
	}
}

// plannedResets returns the resets whose times are known when a crash is injected.
func plannedResets(node sim.NodeID, crash sim.Action, hit, end sim.Time) (resets Plan) {
	reset := sim.ResetClock{Node: node}
	if !isMidway(crash) {
		resets = append(resets, sim.At{Time: hit, Action: reset})
	}
	if end < sim.Never {
		resets = append(resets, sim.At{Time: bootTime(end, end.Sub(hit)/bootDivisor), Action: reset})
	}
	return resets
}

// resetAfterHandler returns the reset for a crash that has interrupted a handler. It comes 1 ns later, since the same entry in a
// plan could otherwise precede that handler.
func resetAfterHandler(node sim.NodeID, crashed sim.Time) sim.At {
	return sim.At{Time: crashed.Add(1), Action: sim.ResetClock{Node: node}}
}

// resetOnCrash is a trigger that resets the clock of a node if it crashes before some time.
type resetOnCrash struct {
	node sim.NodeID
	end  sim.Time
}

func (t resetOnCrash) Wants(k sim.Kind) bool     { return k == sim.Crashed }
func (t resetOnCrash) CloneTrigger() sim.Trigger { return t }

func (t resetOnCrash) Fire(_ sim.View, e *sim.Event) sim.Action {
	if e.Node != t.node || e.Time >= t.end {
		return nil
	}
	return postponed(resetAfterHandler(t.node, e.Time))
}

// postponed is an action that schedules an entry.
type postponed sim.At

func (p postponed) Apply(c *sim.Control) { c.Later(p.Time, p.Action) }
func (p postponed) String() string       { return fmt.Sprintf("%v at %v", p.Action, p.Time) }
