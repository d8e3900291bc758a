package sim

import (
	"cmp"
	"slices"
)

// RoleSeeker is a [Fault], or an [Action] in a [Schedule], that targets nodes by the roles that they report (see
// [StatusReporter]). If any fault seeks roles, the world tracks every role change from the start, at the cost of one
// call to Badge per handler. The world asks a fault once, after the first call of its Next method.
type RoleSeeker interface{ SeeksRoles() bool }

// roleState tracks each node's role and the order in which roles were taken.
type roleState struct {
	tracked        bool
	byNode         []heldRole // by node
	changes        uint64     // the number of role changes so far
	awaitingChange []Action
}

// heldRole is the role that a node last reported, even if the node is now down, and the sequence number of that role
// change.
type heldRole struct {
	role         string
	changeNumber uint64
}

// SeeksRoles reports whether any action in the schedule targets a node by its role, such as leader.
func (s *scheduleRun) SeeksRoles() bool {
	return slices.ContainsFunc(s.list, func(e At) bool { return seeksRoles(e.Action) })
}

// seeksRoles reports whether a fault or an action targets nodes by their roles.
func seeksRoles(faultOrAction any) bool {
	s, ok := faultOrAction.(RoleSeeker)
	return ok && s.SeeksRoles()
}

// trackRoles makes the world record each node's role after every handler, from now on.
func (w *World) trackRoles() {
	roles := &w.faults.roles
	if roles.tracked {
		return
	}
	roles.tracked = true
	roles.byNode = make([]heldRole, len(w.nodes))
	// A role that a node already has must not count as a change at its next step.
	for id := range w.nodes {
		if reporter, ok := w.nodes[id].proc.(StatusReporter); ok {
			roles.byNode[id].role, _ = reporter.Badge()
		}
	}
	w.updateSlowPaths()
}

// updateRole records a node's role, such as leader, after one of its steps. If the role has changed, it schedules the
// actions that wait for a change of roles (see Control.Await).
func (w *World) updateRole(id NodeID, role string) {
	if h := &w.faults.roles.byNode[id]; h.role != role {
		w.faults.roles.changes++
		*h = heldRole{role, w.faults.roles.changes}
		waiting := w.faults.roles.awaitingChange
		w.faults.roles.awaitingChange = nil
		for _, a := range waiting {
			w.scheduleAction(w.now, a)
		}
	}
}

// Holders returns the nodes that have a role, with the most recent holder first, so a new leader comes before an old
// one. A crashed node keeps its last role until it restarts. Without a [RoleSeeker], roles are not tracked, and Holders
// returns only nodes that are up, in ID order.
func (v View) Holders(role string) []NodeID {
	var ids []NodeID
	// lastRoles is nil unless roles are tracked.
	lastRoles := v.w.faults.roles.byNode
	v.w.checks.accessed.Processes = everyNode // tells a model checker that the result depends on every process
	for id := range NodeID(v.Nodes()) {
		has := lastRoles != nil && lastRoles[id].role == role
		if reporter, ok := v.w.nodes[id].proc.(StatusReporter); ok { // a node that is up can be asked
			current, _ := reporter.Badge()
			has = current == role
		}
		if has {
			ids = append(ids, id)
		}
	}
	if lastRoles != nil {
		slices.SortStableFunc(ids, func(a, b NodeID) int {
			return cmp.Compare(lastRoles[b].changeNumber, lastRoles[a].changeNumber)
		})
	}
	return ids
}

// Await applies an action as soon as any node changes its role.
func (c *Control) Await(a Action) {
	c.w.trackRoles()
	c.w.faults.roles.awaitingChange = append(c.w.faults.roles.awaitingChange, a)
}
