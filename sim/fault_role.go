package sim

import (
	"cmp"
	"slices"
)

// RoleSeeker is a [Fault], or an [Action] in a [Schedule], that targets nodes by the roles that they report (see
// [StatusReporter]). If any fault seeks roles, the world tracks every role change from the start, at the cost of one
// call to Badge per handler.
type RoleSeeker interface{ SeeksRoles() bool }

// roleState tracks each node's role and the order in which roles were taken.
type roleState struct {
	tracked bool
	held    []heldRole // by node
	taken   uint64     // the number of role changes so far
	awaited []Action
}

// heldRole is the role that a node last reported, even if the node is now down, and the sequence number of that role
// change.
type heldRole struct {
	role  string
	taken uint64
}

// SeeksRoles reports whether any action in the schedule targets a node by its role, such as leader.
func (s *scheduleRun) SeeksRoles() bool {
	return slices.ContainsFunc(s.list, func(e At) bool { return seeksRoles(e.Action) })
}

// seeksRoles reports whether a fault or an action targets nodes by their roles.
func seeksRoles(of any) bool {
	s, ok := of.(RoleSeeker)
	return ok && s.SeeksRoles()
}

// trackRoles makes the world record each node's role after every handler, from now on.
func (w *World) trackRoles() {
	if !w.faults.roles.tracked {
		w.faults.roles.tracked = true
		w.faults.roles.held = make([]heldRole, len(w.nodes))
		w.choosePaths()
	}
}

// updateRole records a node's role after one of its steps. If the role has changed, it schedules the actions that wait
// for a change of roles (see Control.Await).
func (w *World) updateRole(id NodeID) {
	b, ok := w.nodes[id].proc.(StatusReporter)
	if !ok {
		return
	}
	var role string
	if w.wants(BadgeSet) {
		role = w.observers.badges[id].role // publishBadge has just updated it
	} else {
		role, _ = b.Badge()
	}
	if h := &w.faults.roles.held[id]; h.role != role {
		w.faults.roles.taken++
		*h = heldRole{role, w.faults.roles.taken}
		again := w.faults.roles.awaited
		w.faults.roles.awaited = nil
		for _, a := range again {
			w.scheduleAction(w.now, a)
		}
	}
}

// Holders returns the nodes that have a role, with the most recent holder first, so a new leader comes before an old
// one. A crashed node keeps its last role until it restarts. Without a [RoleSeeker], roles are not tracked, and Holders
// returns only nodes that are up, in ID order.
func (v View) Holders(role string) []NodeID {
	var ids []NodeID
	known := v.w.faults.roles.held
	v.w.checks.read.Processes = everyNode
	for id := range NodeID(v.Nodes()) {
		has := known != nil && known[id].role == role
		if b, ok := v.w.nodes[id].proc.(StatusReporter); ok {
			now, _ := b.Badge()
			has = now == role
		}
		if has {
			ids = append(ids, id)
		}
	}
	if known != nil {
		slices.SortStableFunc(ids, func(a, b NodeID) int { return cmp.Compare(known[b].taken, known[a].taken) })
	}
	return ids
}

// Await applies an action as soon as any node changes its role.
func (c *Control) Await(a Action) {
	c.w.trackRoles()
	c.w.faults.roles.awaited = append(c.w.faults.roles.awaited, a)
}
