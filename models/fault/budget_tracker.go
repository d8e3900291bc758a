package fault

import (
	"slices"

	"lightcone/sim"
)

// census counts each node's active faults and enforces a budget.
type census struct {
	budget       Budget
	faults       []int        // the number of active faults on each node
	settledAt    []sim.Time   // when each healthy node stops counting against the budget; see Budget.Settle
	changed      []sim.NodeID // the nodes that became faulty or healthy since the list was last cleared
	roleExpiries []sim.Time   // expiry times of the faults that target a role, whose node is not known in advance
}

// newCensus returns a census in which all nodes are healthy.
func newCensus(nodes int, b Budget) census {
	return census{budget: b, faults: make([]int, nodes), settledAt: make([]sim.Time, nodes)}
}

// hasNode reports whether the census covers a node. Clients and role placeholders lie outside, and never count.
func (c *census) hasNode(node sim.NodeID) bool { return node >= 0 && int(node) < len(c.faults) }

// isCounted reports whether a node counts against the budget: it is faulty, or it recovered less than Budget.Settle ago
// and may still be catching up (TestSettling).
func (c *census) isCounted(node sim.NodeID, now sim.Time) bool {
	return c.faults[node] > 0 || now < c.settledAt[node]
}

// count returns how much of the budget is in use: the nodes that are faulty or recovered less than Budget.Settle ago,
// plus the unknown nodes that faults on roles may have hit.
func (c *census) count(now sim.Time) int {
	n := 0
	for node := range c.faults {
		if c.isCounted(sim.NodeID(node), now) {
			n++
		}
	}
	for _, until := range c.roleExpiries {
		if now < until {
			n++
		}
	}
	return n
}

// admitRole reports whether the budget allows a fault on a role, such as "crash leader", and counts it if so. Its
// targets are not known yet, so it assumes the worst: that they are all healthy now. It returns the action to use, which
// gets a deadline if the fault counts against the budget and has an end.
func (c *census) admitRole(a ByRole, now sim.Time) (ByRole, bool) {
	added := 0
	if c.budget.F > 0 {
		added = a.affected(c.budget.Of)
	}
	if added == 0 {
		return a, true
	}
	if c.count(now)+added > c.budget.F {
		return a, false
	}
	end := a.end(now)
	for range added {
		c.roleExpiries = append(c.roleExpiries, end.Add(c.budget.Settle))
	}
	// The budget is reserved only until end. Without a deadline, a fault that has to wait for its role would last
	// beyond that, and could exceed the budget (TestByRoleWithinABudget).
	if end < sim.Never {
		a.Until = end
	}
	return a, true
}

// admits reports whether the budget allows all of the given nodes to become faulty. Nodes that are already faulty are
// not counted again.
func (c *census) admits(targets []sim.NodeID, now sim.Time) bool {
	if c.budget.isUnlimited() {
		return true
	}
	added := 0
	for i, node := range targets {
		isDuplicate := slices.Contains(targets[:i], node)
		if c.hasNode(node) && !c.isCounted(node, now) && !isDuplicate {
			added++
		}
	}
	return added == 0 || c.count(now)+added <= c.budget.F
}

// add counts one more active fault on each of the targets, and lists those that were healthy in c.changed.
func (c *census) add(targets ...sim.NodeID) {
	for _, node := range targets {
		if !c.hasNode(node) {
			continue
		}
		c.faults[node]++
		if c.faults[node] == 1 {
			c.changed = append(c.changed, node)
		}
	}
}

// remove counts one active fault less on each of the targets. A node whose last fault ends is listed in c.changed, and
// still counts against the budget for Budget.Settle, while it catches up.
func (c *census) remove(now sim.Time, targets ...sim.NodeID) {
	for _, node := range targets {
		if !c.hasNode(node) {
			continue
		}
		c.faults[node]--
		if c.faults[node] == 0 {
			c.settledAt[node] = now.Add(c.budget.Settle)
			c.changed = append(c.changed, node)
		}
	}
}

// tracker replays a plan entry by entry, and tracks which nodes are faulty under the engine's rules.
type tracker struct {
	census
	down          []bool // crashed, or armed to crash inside a handler
	certainlyDown []bool // certainly crashed
	paused        []bool
	lasting       map[repair][][]sim.NodeID // the nodes affected by each lasting fault, keyed by the action that ends it
}

// repair identifies the action that ends a fault. The action itself may not be comparable.
type repair struct {
	text   string
	isHeal bool
}

// repairOf returns a comparable key for an action that ends faults.
func repairOf(a sim.Action) repair {
	_, isHeal := a.(sim.Heal)
	return repair{a.String(), isHeal}
}

// newTracker returns a tracker in which all nodes are healthy.
func newTracker(nodes int, b Budget) *tracker {
	return &tracker{
		census:        newCensus(nodes, b),
		down:          make([]bool, nodes),
		certainlyDown: make([]bool, nodes),
		paused:        make([]bool, nodes),
		lasting:       map[repair][][]sim.NodeID{},
	}
}

// apply updates which nodes are faulty after a plan entry. Nodes that do not exist are ignored. A node that is to crash
// inside its next handler counts as down, but not as certainlyDown, since it may still be running.
func (p *tracker) apply(e sim.At) {
	switch a := e.Action.(type) {
	case sim.Pause:
		if p.hasNode(a.Node) && !p.certainlyDown[a.Node] { // a crashed node cannot be paused
			p.setCondition(p.paused, a.Node, true, e.Time)
		}
	case sim.Resume:
		p.setCondition(p.paused, a.Node, false, e.Time)
	case sim.Recover:
		p.setCondition(p.down, a.Node, false, e.Time)
		if p.hasNode(a.Node) {
			p.certainlyDown[a.Node] = false
		}
	case sim.Heal:
		p.heal(a, e.Time)
	default: // a crash, the start or end of another lasting fault, or an instantaneous fault
		if node, ok := stoppedNode(a); ok {
			p.crash(node, e)
			return
		}
		p.end(repairOf(a), e.Time) // does nothing unless a undoes an active fault
		if undo := Undo(a); undo != nil {
			p.begin(repairOf(undo), p.budget.Of.affected(a))
		}
	}
}

// setCondition sets a node's entry in condition, which is p.down or p.paused, and updates the node's fault count.
func (p *tracker) setCondition(condition []bool, node sim.NodeID, on bool, now sim.Time) {
	if !p.hasNode(node) || condition[node] == on {
		return
	}
	condition[node] = on
	if on {
		p.add(node)
	} else {
		p.remove(now, node)
	}
}

// crash marks a node as down. A crash also ends any pause, except for a mid-handler crash, which may not have fired
// yet.
func (p *tracker) crash(node sim.NodeID, e sim.At) {
	p.setCondition(p.down, node, true, e.Time)
	if _, isMidway := e.Action.(sim.CrashDuring); !isMidway && p.hasNode(node) {
		p.certainlyDown[node] = true
		p.setCondition(p.paused, node, false, e.Time)
	}
}

// begin counts a lasting fault on the targets, until the repair by is applied.
func (p *tracker) begin(by repair, targets []sim.NodeID) {
	if len(targets) > 0 {
		p.lasting[by] = append(p.lasting[by], targets)
		p.add(targets...)
	}
}

// heal ends the faults with the heal's name, or all healable faults if it has no name.
func (p *tracker) heal(h sim.Heal, now sim.Time) {
	if h.Name != "" {
		p.end(repairOf(h), now)
		return
	}
	for by := range p.lasting { //det:ok the order does not matter, since ending a fault only lowers counts
		if by.isHeal {
			p.end(by, now)
		}
	}
}

// end ends all lasting faults that the repair by undoes.
func (p *tracker) end(by repair, now sim.Time) {
	for _, targets := range p.lasting[by] {
		p.remove(now, targets...)
	}
	delete(p.lasting, by)
}
