package untimed

import (
	"slices"

	"lightcone/sim"
)

// crashPoint is a node at the point at which a crash interrupts its handler, for the properties with
// sim.Property.AtCrashPoint.
type crashPoint struct {
	node    local    // not in the table; its process is nil if the handler changes it later
	step    *history // the handler
	effects int      // before the crash

	finished sim.Process // as the handler leaves it; nil if that is the node's process
}

// seesCrashPoints reports whether the engine checks a property at a crash point.
func seesCrashPoints(p sim.Property) bool { return p.AtCrashPoint && p.Mode == sim.Always }

// showsCrashPoints reports whether a node can crash inside a handler, and some property would see it there.
func (t *table) showsCrashPoints(id sim.NodeID) bool {
	return t.Crashes > 0 && slices.Contains(t.Frail, id) && slices.ContainsFunc(t.Config.Properties, seesCrashPoints)
}

// executeWithPrints is execute, but also returns the print of the process at each effect and at the end. It returns no
// prints if no property sees them. As in the engine, none sees the middle of Init.
func (t *table) executeWithPrints(step *history) (handled sim.Handled, prints []sim.ProcessPrint) {
	if step.input.do == Start || !t.showsCrashPoints(step.input.node) {
		return t.execute(step), nil
	}
	solo := t.nodes[step.input.node].solo
	solo.OnEffect(func() { prints = append(prints, solo.Print()) })
	defer solo.OnEffect(nil)
	handled = t.execute(step)
	if handled.Err != nil || len(prints) == 0 { // a crash cannot interrupt a handler without effects
		return handled, nil
	}
	return handled, append(prints, solo.Print())
}

// showsChange reports whether a crash after some effects may show another process than the state l had.
func (r *run) showsChange(l *local, effects int) bool {
	return r.prints != nil && (r.prints[effects].Hash != l.processHash || !r.prints[effects].Whole)
}

// changesAfter reports whether a crash after some effects shows another process than a crash after one more.
func (r *run) changesAfter(effects int) bool {
	return effects+1 < len(r.prints) && r.prints[effects].Hash != r.prints[effects+1].Hash
}

// crashPointOf returns the point after some effects of a run, or nil if no property sees it. l is the state before the run,
// and interrupted is the result of affected.
func (t *table) crashPointOf(l *local, in *input, r *run, effects int, interrupted *local) *crashPoint {
	isComplete := effects == len(r.effects)
	if !t.showsCrashPoints(l.node) || in.do == Start && !isComplete {
		return nil
	}
	p := &crashPoint{step: &history{input: in, choices: r.choices, from: l}, effects: effects}
	p.node = local{node: l.node, incarnation: interrupted.incarnation, disk: interrupted.disk}
	switch {
	case isComplete, r.prints[effects].Whole && r.prints[effects] == r.prints[len(r.effects)]:
		p.node.process = r.to.process
		p.node.identity = r.to.identity
	case r.prints[effects].Whole:
		p.finished = r.to.process
		p.node.identity = hash(r.prints[effects].Hash, r.to.identity) // a property may read both processes
	default: // only the same inputs are sure to give the same state
		p.finished = r.to.process
		p.node.identity = hash(r.to.identity, uint64(effects))
	}
	p.node.hash = hash(uint64(l.node), uint64(p.node.incarnation), p.node.identity, p.node.disk.hash)
	p.node.seen = p.node.hash
	t.bytes += localBytes
	return p
}

// show calls a function with the node at a crash point, and with crashPoint.finished. Not every process can be copied, so show
// runs the handler again if necessary, and makes the call from inside it.
func (t *table) show(p *crashPoint, see func(crashing *local, finished sim.Process)) {
	if p.node.process != nil {
		see(&p.node, nil)
		return
	}
	n := &t.nodes[p.node.node]
	t.rebuild(p.step.from)
	n.live = nil
	effects := 0
	n.solo.OnEffect(func() {
		if effects == p.effects {
			node := p.node
			node.process = n.solo.Process()
			see(&node, p.finished)
		}
		effects++
	})
	defer n.solo.OnEffect(nil)
	t.execute(p.step)
	t.work += repeatWork
}

// checkCrashPoint checks the properties that see a crash point, and returns the memories after that.
func (c *checker) checkCrashPoint(result *checked, memories []*memory, nodes []*local, p *crashPoint) []*memory {
	memories = slices.Clone(memories)
	nodes = slices.Clone(nodes)
	c.table.show(p, func(crashing *local, finished sim.Process) {
		nodes[crashing.node] = crashing
		view := c.viewOf(nodes, crashing.node)
		c.stage.Interrupt(finished)
		for i, property := range c.properties {
			switch {
			case !seesCrashPoints(property):
			case memories[i] != nil:
				memories[i] = c.advance(result, i, memories[i], nodes, view, crashing.node)
			case property.Check != nil:
				c.record(result, i, property.Check, view)
			}
		}
	})
	return memories
}
