package primarybackup

import (
	"fmt"

	"lightcone/sim"
)

// leaseChecker checks that no node holds a lease while a later view has another primary. The usual effect is that both
// would accept a request at the same time. A paused node would not accept one, so its lease counts once it resumes.
type leaseChecker struct {
	primaries []*Replica // by node; nil if the node is not a primary
	newest    tenure     // the primary with the highest view so far, which may have failed since
}

// check fails if this replica and another one would both serve now, each by its own clock, or if a lease has outlived
// its view. p is nil if the replica is down.
func (c *leaseChecker) check(v sim.View, id sim.NodeID, p *Replica) error {
	c.primaries[id] = nil
	if p == nil || p.role != Primary {
		return nil
	}
	c.primaries[id] = p
	if p.view.Number > c.newest.number {
		c.newest = tenure{p.view.Number, id, v.Incarnation(id)}
	}
	return c.checkOthers(v, id)
}

// checkOthers fails if a primary and another node both serve, or if any node serves in a view before the newest.
func (c *leaseChecker) checkOthers(v sim.View, id sim.NodeID) error {
	var outlived error // two primaries that serve at once are the clearer counterexample, so they come first
	for other := range sim.NodeID(len(c.primaries)) {
		if !c.serves(v, other) {
			continue
		}
		number := c.primaries[other].view.Number
		if other != id && c.serves(v, id) {
			return fmt.Errorf("%v serves in view %d, and %v in view %d", other, number, id, c.primaries[id].view.Number)
		}
		if number < c.newest.number {
			outlived = fmt.Errorf("%v still holds a lease for view %d, although %v has become primary of view %d",
				other, number, c.newest.node, c.newest.number)
		}
	}
	return outlived
}

// serves reports whether a node would answer a local read now.
func (c *leaseChecker) serves(v sim.View, id sim.NodeID) bool {
	p := c.primaries[id]
	return p != nil && v.Up(id) && !v.Paused(id) && p.mayServeLocalReads(v.Local(id))
}
