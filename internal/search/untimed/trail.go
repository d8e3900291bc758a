package untimed

import (
	"slices"

	"lightcone/sim"
)

// The memory of a property with sim.Property.Fresh is hidden in a function, and can be neither copied nor compared. Such a
// property is checked along the first run that reaches each state, from the start. A violation is real, but other runs to
// the same state go unchecked.

// trail is the first runs to the states of one search, as a tree.
type trail struct {
	properties []int // the indexes of those that still need it
	steps      []trailStep
}

// trailStep is a step of a run. Its number is its index in trail.steps plus 1, and 0 stands for the start.
type trailStep struct {
	before  uint32
	outcome *outcome
}

// newTrail returns the trail for the properties that need one. Without coverage, it leaves out coverage properties.
func newTrail(properties []sim.Property, coverage bool) trail {
	var t trail
	for i, p := range properties {
		if !IsComparable(p) && (coverage || isDecisive(p)) {
			t.properties = append(t.properties, i)
		}
	}
	return t
}

func (t *trail) bytes() int64 { return 16 * int64(cap(t.steps)) }

// extend adds the steps that follow the step with the given number, and returns the number of the last.
func (t *trail) extend(number uint32, steps []step) uint32 {
	for _, s := range steps {
		if s.outcome != nil {
			t.steps = append(t.steps, trailStep{number, s.outcome})
			number = uint32(len(t.steps))
		}
	}
	return number
}

// check checks the properties along the run that ends with the given step.
func (t *trail) check(c *checker, last uint32) (result checked) {
	var run []*outcome
	for number := last; number != 0; number = t.steps[number-1].before {
		run = append(run, t.steps[number-1].outcome)
	}
	for _, n := range c.table.nodes {
		c.place(n.unstarted)
	}
	c.stage.Forget()
	checks := make([]func(sim.View) error, len(t.properties))
	for k, i := range t.properties {
		checks[k] = c.properties[i].Fresh()
	}
	checkCrashPoint := func(crashing *local, finished sim.Process) {
		c.place(crashing)
		view := c.stage.View(crashing.node)
		c.stage.Interrupt(finished)
		for k, i := range t.properties {
			if seesCrashPoints(c.properties[i]) {
				c.record(&result, i, checks[k], view)
			}
		}
	}

	for _, o := range slices.Backward(run) {
		if o.point != nil {
			c.table.show(o.point, checkCrashPoint)
		}
		c.place(o.to)
		view := c.stage.View(o.touched())
		for k, i := range t.properties {
			if o.changed || !c.properties[i].OnChange {
				c.record(&result, i, checks[k], view)
			}
		}
		if result.fails || result.ends {
			break
		}
	}
	t.properties = slices.DeleteFunc(t.properties, func(i int) bool {
		return result.held>>i&1 != 0 && !isDecisive(c.properties[i])
	})
	return result
}
