package fault

import (
	"slices"

	"lightcone/sim"
)

// census counts each node's active faults and enforces a budget.
type census struct {
	budget Budget
	faults []int
	until  []sim.Time   // when each healthy node stops counting against the budget; see Budget.Settle
	turned []sim.NodeID // the nodes that became faulty or healthy since the list was last cleared
	unsure []sim.Time   // expiry times of the faults that target a role, whose node is not known in advance
}

func newCensus(nodes int, b Budget) census {
	return census{budget: b, faults: make([]int, nodes), until: make([]sim.Time, nodes)}
}

func (c *census) knows(node sim.NodeID) bool { return node >= 0 && int(node) < len(c.faults) }

func (c *census) busy(node sim.NodeID, now sim.Time) bool {
	return c.faults[node] > 0 || now < c.until[node]
}

// count returns the number of nodes that are faulty or recovered less than Budget.Settle ago.
func (c *census) count(now sim.Time) int {
	n := 0
	for node := range c.faults {
		if c.busy(sim.NodeID(node), now) {
			n++
		}
	}
	for _, until := range c.unsure {
		if now < until {
			n++
		}
	}
	return n
}

// admitRole reports whether the budget allows a role-targeted fault, whichever nodes it hits, and counts it if so. With
// a limited budget, the returned action gets a deadline, so that waiting for the role cannot push it into a period
// reserved for other faults.
func (c *census) admitRole(a ByRole, now sim.Time) (ByRole, bool) {
	further := 0
	if c.budget.F > 0 {
		further = a.affected(c.budget.Of)
	}
	if further == 0 {
		return a, true
	}
	if c.count(now)+further > c.budget.F {
		return a, false
	}
	end := a.end(now)
	for range further {
		c.unsure = append(c.unsure, end.Add(c.budget.Settle))
	}
	if end < sim.Never {
		a.Until = end
	}
	return a, true
}

// admits reports whether the budget allows all of the given nodes to become faulty. Nodes that are already faulty are
// not counted again.
func (c *census) admits(whom []sim.NodeID, now sim.Time) bool {
	if c.budget.F == 0 {
		return true
	}
	further := 0
	for i, node := range whom {
		if c.knows(node) && !c.busy(node, now) && !slices.Contains(whom[:i], node) {
			further++
		}
	}
	return further == 0 || c.count(now)+further <= c.budget.F
}

func (c *census) add(whom ...sim.NodeID) {
	for _, node := range whom {
		if !c.knows(node) {
			continue
		}
		c.faults[node]++
		if c.faults[node] == 1 {
			c.turned = append(c.turned, node)
		}
	}
}

func (c *census) remove(now sim.Time, whom ...sim.NodeID) {
	for _, node := range whom {
		if !c.knows(node) {
			continue
		}
		c.faults[node]--
		if c.faults[node] == 0 {
			c.until[node] = now.Add(c.budget.Settle)
			c.turned = append(c.turned, node)
		}
	}
}

// tracker replays a plan entry by entry, and tracks which nodes are faulty under the engine's rules.
type tracker struct {
	census
	down    []bool // crashed, or armed to crash inside a handler
	sure    []bool // certainly crashed
	paused  []bool
	lasting map[repair][][]sim.NodeID // the nodes affected by each lasting fault, keyed by the action that ends it
}

// repair identifies the action that ends a fault. The action itself may not be comparable.
type repair struct {
	text   string
	isHeal bool
}

func repairOf(a sim.Action) repair {
	_, isHeal := a.(sim.Heal)
	return repair{a.String(), isHeal}
}

func newTracker(nodes int, b Budget) *tracker {
	return &tracker{newCensus(nodes, b), make([]bool, nodes), make([]bool, nodes), make([]bool, nodes), map[repair][][]sim.NodeID{}}
}

// apply applies a plan entry. Nodes that do not exist are ignored.
func (p *tracker) apply(e sim.At) {
	switch a := e.Action.(type) {
	case sim.Pause:
		if p.knows(a.Node) && !p.sure[a.Node] {
			p.set(p.paused, a.Node, true, e.Time)
		}
	case sim.Resume:
		p.set(p.paused, a.Node, false, e.Time)
	case sim.Recover:
		p.set(p.down, a.Node, false, e.Time)
		if p.knows(a.Node) {
			p.sure[a.Node] = false
		}
	case sim.Heal:
		p.heal(a, e.Time)
	default:
		if node, ok := stops(a); ok {
			p.crash(node, e)
			return
		}
		p.drop(repairOf(a), e.Time)
		if undo := Undo(a); undo != nil {
			p.begin(repairOf(undo), p.budget.Of.affected(a))
		}
	}
}

// set sets a node's entry in condition, which is p.down or p.paused, and updates the node's fault count.
func (p *tracker) set(condition []bool, node sim.NodeID, on bool, now sim.Time) {
	if !p.knows(node) || condition[node] == on {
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
	p.set(p.down, node, true, e.Time)
	if _, later := e.Action.(sim.CrashDuring); !later && p.knows(node) {
		p.sure[node] = true
		p.set(p.paused, node, false, e.Time)
	}
}

func (p *tracker) begin(by repair, whom []sim.NodeID) {
	if len(whom) > 0 {
		p.lasting[by] = append(p.lasting[by], whom)
		p.add(whom...)
	}
}

// heal ends the faults with the heal's name, or all healable faults if it has no name.
func (p *tracker) heal(h sim.Heal, now sim.Time) {
	if h.Name != "" {
		p.drop(repairOf(h), now)
		return
	}
	for by := range p.lasting { //det:ok what is dropped is counted only
		if by.isHeal {
			p.drop(by, now)
		}
	}
}

func (p *tracker) drop(by repair, now sim.Time) {
	for _, whom := range p.lasting[by] {
		p.remove(now, whom...)
	}
	delete(p.lasting, by)
}
