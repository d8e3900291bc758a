package sim

import "slices"

// This file is the one place that says whether a node can work and a link can deliver. It answers from the faults that
// are active, and counts only those that stop everything. Degradations lists the others.

// Works reports whether a node is up and not paused.
func (v View) Works(id NodeID) bool {
	v.w.checks.accessed.Faults = true
	return v.w.nodes[id].status&(statusUp|statusPaused) == statusUp
}

// CanWrite reports whether a node works and its disk accepts writes.
func (v View) CanWrite(id NodeID) bool { return v.Works(id) && !v.DiskFull(id) }

// CanRespond reports whether a node works and [FailRequests] does not fail all of its requests.
func (v View) CanRespond(id NodeID) bool {
	extras := v.w.extras[id]
	return v.Works(id) && (extras == nil || extras.failureRate < 1)
}

// Delivers reports whether the link from one node to another can deliver a message, whether or not the nodes work. It
// cannot if a fault drops every message: a cut, total omission at either end, total loss, a
// [Hold] or [Block] of all messages, or a [Silencer].
func (v View) Delivers(from, to NodeID) bool {
	v.w.checks.accessed.Faults = true // tells a model checker that the caller depends on the faults
	if from == to || v.w.allLinksDeliver() {
		return true
	}
	if v.w.assumesLink != nil && v.w.assumesLink(from, to) {
		return true
	}
	for i := range v.w.faults.conditions {
		if v.w.faults.conditions[i].dropsAll(from, to) {
			return false
		}
	}
	for _, lie := range v.w.net.byzantine.active {
		if liar, ok := v.w.net.byzantine.liars[lie.How].(Silencer); ok && lie.Node == from && liar.Silences(to) {
			return false
		}
	}
	return !v.w.isPartitioned(from, to)
}

// Silencer is a [Liar] that sends nothing to some nodes, and tells the truth to the others.
type Silencer interface{ Silences(to NodeID) bool }

// Linked reports whether the links between two nodes deliver in both directions.
func (v View) Linked(a, b NodeID) bool {
	v.w.checks.accessed.Faults = true
	return v.w.allLinksDeliver() || v.Delivers(a, b) && v.Delivers(b, a)
}

// AssumingLinks returns a view in which the selected links deliver, whatever the faults. It answers what a node could do
// without a partition. It does not change the run, and is valid only until the next step.
func (v View) AssumingLinks(selects func(from, to NodeID) bool) View {
	v.w.checks.accessed.Faults = true // the copy's own record is dropped
	w := *v.w
	w.assumesLink = selects
	return View{&w}
}

// allLinksDeliver reports whether no fault is active that [View.Delivers] has to examine, as in most steps of most runs.
func (w *World) allLinksDeliver() bool {
	return len(w.faults.conditions) == 0 && len(w.net.byzantine.active) == 0 && len(w.net.cuts) == 0
}

// Reaches reports whether two nodes can communicate: both work, and they are linked. A working node reaches itself.
func (v View) Reaches(a, b NodeID) bool { return v.Works(a) && v.Works(b) && v.Linked(a, b) }

// Reached returns how many of the nodes 0 to n-1 the node from can reach, including itself if it is in that range.
func (v View) Reached(from NodeID, n int) int {
	count := 0
	for id := range NodeID(n) {
		if v.Reaches(from, id) {
			count++
		}
	}
	return count
}

// Accessible reports whether a server can respond to some client. The clients are the nodes after the given number of
// servers. They need not be up, since a client's crash is not an outage. Without clients, only the server matters.
func (v View) Accessible(server NodeID, servers int) bool {
	if !v.CanRespond(server) {
		return false
	}
	for client := servers; client < v.Nodes(); client++ {
		if v.Linked(server, NodeID(client)) {
			return true
		}
	}
	return servers >= v.Nodes() // true if there are no clients
}

// HeldByDisk reports whether a FIFO link is blocked by a message that waits for the sender's full disk. Later messages
// on the link wait too, even those that need no write. It is always false on other links.
func (v View) HeldByDisk(from, to NodeID) bool {
	if v.w.net.fifo == nil || !v.DiskFull(from) || !v.Up(from) {
		return false
	}
	link := v.w.net.fifo.peek(from, to)
	if link.mayReorder {
		return false
	}
	return link.incarnation == v.w.nodes[from].incarnation && link.unsent > 0 && link.barrier == untilDiskHasSpace
}

// dropsAll reports whether the condition stops every message on a link until it is healed.
func (cond *condition) dropsAll(from, to NodeID) bool {
	switch a := cond.action.(type) {
	case OmitSends:
		return a.Node == from && cond.coversPeer(to) && cond.alwaysFires(a.P)
	case OmitReceives:
		return a.Node == to && cond.coversPeer(from) && cond.alwaysFires(a.P)
	case Disturb:
		return cond.alwaysFires(a.Loss) && cond.coversLink(from, to, a.OneWay)
	case Hold:
		untilHealed := a.For == 0
		return a.Type == anyMessageType && untilHealed && cond.coversLink(from, to, a.OneWay)
	case Block:
		return a.Type == anyMessageType && cond.coversLink(from, to, a.OneWay)
	}
	return false
}

// alwaysFires reports whether a condition that fires with probability p fires every time: p is 1, and it has no Max.
func (cond *condition) alwaysFires(p float64) bool { return p >= 1 && cond.firesLeft < 0 }

// Degradations names the kinds of active faults that may or may not stop a service, such as "partial message loss".
// Their effect depends on chance and on timeouts, so the state of the world does not show it.
func (v View) Degradations() []string {
	v.w.checks.accessed.Faults = true // tells a model checker that the caller depends on the faults
	var names []string
	add := func(name string) {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for i := range v.w.faults.conditions {
		add(v.w.faults.conditions[i].degradation())
	}
	for _, lie := range v.w.net.byzantine.active {
		if _, silent := v.w.net.byzantine.liars[lie.How].(Silencer); !silent {
			add("Byzantine nodes")
		}
	}
	return names
}

// degradation returns what View.Degradations calls a lasting fault that may or may not stop a service. It returns "" for
// a fault that stops every message or request, which View.Delivers and View.CanRespond account for, and for the kinds
// that are not listed.
func (cond *condition) degradation() string {
	const partialLoss = "partial message loss"
	unlessAlways := func(p float64, name string) string {
		if cond.alwaysFires(p) {
			return ""
		}
		return name
	}
	switch a := cond.action.(type) {
	case OmitSends:
		return unlessAlways(a.P, partialLoss)
	case OmitReceives:
		return unlessAlways(a.P, partialLoss)
	case Disturb:
		if a.Loss == 0 {
			return "delayed messages"
		}
		return unlessAlways(a.Loss, partialLoss)
	case Hold:
		if a.Type != anyMessageType || a.For > 0 {
			return "delayed messages"
		}
	case Block:
		if a.Type != anyMessageType {
			return partialLoss
		}
	case FailRequests:
		return unlessAlways(a.P, "requests that fail at random")
	case Slow:
		return "slow nodes"
	case SlowDisk:
		return "slow disks"
	}
	return ""
}
