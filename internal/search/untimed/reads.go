package untimed

import "lightcone/sim"

// noteReads records what one check of the i-th property has read. Whatever a state does not contain is a blind spot.
func (c *checker) noteReads(i int, reads sim.Reads, readsClock bool) {
	c.reads[i].Processes |= reads.Processes
	c.reads[i].Disks |= reads.Disks

	t := c.table
	p := &c.properties[i]
	if !isDecisive(*p) {
		return
	}
	if reads.Touched {
		c.reads[i].Touched = true
	}
	if readsClock {
		t.noteBlindSpot("the property %q reads a clock or a counter of the run, which stood still", p.Name)
	}
	if reads.Faults {
		t.noteBlindSpot("the property %q reads which nodes are paused or which links deliver, "+
			"but the search only delays messages; use View.Up, or the timed search", p.Name)
	}
	if reads.Unsynced && len(t.Fates) > 0 {
		t.noteBlindSpot("the property %q reads View.Unsynced, which was always 0; use the timed search", p.Name)
	}
	if reads.Usage && t.Config.Processor != nil {
		t.noteBlindSpot("the property %q reads View.Usage, but the search leaves out the processor", p.Name)
	}
	if HidesHistory(*p, reads) {
		t.noteBlindSpot("the property %q %s", p.Name, UsesShared)
	}
}

// UsesShared is the blind spot of a property for which [HidesHistory] is true.
const UsesShared = "uses View.Shared or View.Round, which are not a part of a state; use sim.Remembering, and keep any history in its memory"

// HidesHistory reports whether a property may keep its history where no search sees it. A sim.Memory promises to hold all of
// its property's history, and to use View.Shared only as a cache.
func HidesHistory(p sim.Property, reads sim.Reads) bool { return reads.Shared && p.Fresh == nil }

// checkIdleSteps notes a blind spot if a property could react to a step that leaves its node as it was. The search skips
// the check after such a step, but the engine does not, and View.Touched then names the node. After a fault that changes
// no node, such as a pause, it returns Nobody.
func (c *checker) checkIdleSteps(memories []*memory, nodes []*local) {
	for i := range c.properties {
		p := &c.properties[i]
		if !c.reads[i].Touched || p.OnChange {
			continue
		}
		reacts := c.reactsToIdleStep(i, memories[i], nodes, sim.Nobody)
		for _, l := range nodes {
			reacts = reacts || l.isUp() && c.reactsToIdleStep(i, memories[i], nodes, l.node)
		}
		if reacts {
			c.table.noteBlindSpot("the property %q depends on View.Touched after a step that changes nothing, "+
				"and the search skips such steps", p.Name)
		}
	}
}

func (c *checker) reactsToIdleStep(i int, m *memory, nodes []*local, touched sim.NodeID) bool {
	c.stage.Forget()
	view := c.stage.View(touched)
	var result checked
	if m != nil {
		next := c.advance(&result, i, m, nodes, view, touched)
		return result.fails || next != m
	}
	if check := c.properties[i].Check; check != nil {
		c.record(&result, i, check, view)
	}
	return result.fails
}
