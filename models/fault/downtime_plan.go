package fault

import (
	"time"

	"lightcone/sim"
)

// Down returns a node's total downtime from crashes before until. See [Plan.Intervals].
func (p Plan) Down(node sim.NodeID, until sim.Time) time.Duration {
	return p.Intervals(int(node)+1, until).Down(node, until)
}

// Intervals returns each node's downtime from the crashes and recoveries before until, in a form that [Trace] can
// replay. A crash inside a handler counts from its time in the plan, although the node runs on until that handler. A
// node that is still down at until has an open interval.
func (p Plan) Intervals(nodes int, until sim.Time) Intervals {
	var list Intervals
	state := newTracker(nodes, Budget{Of: Stopped})
	open := make(map[sim.NodeID]int) // the index in list of each node's open interval
	// The tracker would also count a paused node as Stopped, but such a node is not down. So pauses are left out.
	p.without(isPause).replay(state, until, func(node sim.NodeID, now sim.Time) {
		switch k, isOpen := open[node]; {
		case state.down[node] && !isOpen:
			open[node] = len(list)
			list = append(list, Interval{node, now, sim.Never})
		case !state.down[node] && isOpen:
			list[k].To = now
			delete(open, node)
		}
	})
	return list.sorted()
}

// Troubles returns the periods during which each node has a fault of the given class, using the entries before until. A
// node's overlapping or adjacent faults form one interval.
func (p Plan) Troubles(nodes int, until sim.Time, of Trouble) Intervals {
	var list Intervals
	state := newTracker(nodes, Budget{Of: of}) // the budget has no limit, and only selects the class
	last := make(map[sim.NodeID]int)           // the index in list of each node's latest interval
	// The function is called for each node that an entry of the plan may have made faulty or healthy.
	p.replay(state, until, func(node sim.NodeID, now sim.Time) {
		k, hasInterval := last[node]
		isFaulty := state.faults[node] > 0
		switch {
		case !isFaulty && hasInterval:
			list[k].To = now
		case isFaulty && hasInterval && list[k].To == now: // the last interval has just ended, so reopen it
			list[k].To = sim.Never
		case isFaulty && (!hasInterval || list[k].To < now):
			last[node] = len(list)
			list = append(list, Interval{node, now, sim.Never})
		}
	})
	return list.sorted()
}

// replay applies the entries before until to the tracker. After each entry, it calls changed for each node that the
// entry may have made faulty or healthy.
func (p Plan) replay(state *tracker, until sim.Time, changed func(node sim.NodeID, now sim.Time)) {
	for _, e := range p {
		if e.Time >= until {
			return
		}
		state.changed = state.changed[:0]
		state.apply(e)
		for _, node := range state.changed {
			changed(node, e.Time)
		}
	}
}
