package actions

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// This file has the rule by which scenarios and tests decide that a fault has not acted, so that a pass would prove nothing.

// Effects is an observer that records the faults which act later than they are due, or never. Use a new one for each run.
type Effects struct {
	Picks   []Pick
	crashes []crash
}

// A Pick is the choice of a target during a run, such as the node that "crash leader" has hit.
type Pick struct {
	Time sim.Time
	sim.Picked
}

type crash struct {
	time sim.Time
	node sim.NodeID
}

// A waiter is an action that may wait for its target. It announces that target with a sim.Picked.
type waiter interface{ Waits() bool }

// Wants implements sim.Chooser.
func (x *Effects) Wants(k sim.Kind) bool { return k == sim.Custom || k == sim.Crashed }

// Observe implements sim.Observer.
func (x *Effects) Observe(e *sim.Event) {
	if e.Kind == sim.Crashed {
		x.crashes = append(x.crashes, crash{e.Time, e.Node})
	} else if picked, ok := e.Action().(sim.Picked); ok {
		x.Picks = append(x.Picks, Pick{e.Time, picked})
	}
}

// Picked returns a function that maps each entry of a plan to the action that it has picked, and the time. Call the function
// in plan order. It returns false for an entry that has picked nothing.
func (x *Effects) Picked() func(e sim.At) (sim.At, bool) {
	unmatched := slices.Clone(x.Picks) // each is matched once, since several entries may have the same text
	return func(e sim.At) (sim.At, bool) {
		text := e.Action.String()
		i := slices.IndexFunc(unmatched, func(p Pick) bool { return p.Time >= e.Time && p.By.String() == text })
		if i < 0 {
			return sim.At{}, false
		}
		actual := sim.At{Time: unmatched[i].Time, Action: unmatched[i].Action}
		unmatched = slices.Delete(unmatched, i, i+1)
		return actual, true
	}
}

// A Miss is an entry of a plan whose fault has not acted.
type Miss struct {
	sim.At
	Why         string
	LacksTarget bool // the fault was due, but has found no node to hit
}

// Missed returns the faults of a plan that have not acted in a run that ended at some time. Repairs do not count.
func (x *Effects) Missed(plan []sim.At, end sim.Time) (missed []Miss) {
	picked := x.Picked()
	for i, e := range plan {
		e.Action = uncounted(e.Action)
		if _, class := sim.Classify(e.Action); class == "" {
			continue
		}
		if e.Time > end {
			missed = append(missed, Miss{At: e, Why: fmt.Sprintf("the run ended at %v, before it was due", brief.Time(end))})
			continue
		}
		actual := e
		if w, ok := e.Action.(waiter); ok && w.Waits() {
			if actual, ok = picked(e); !ok {
				missed = append(missed, Miss{At: e, Why: "it found no node to hit", LacksTarget: true})
				continue
			}
		}
		if armed, ok := actual.Action.(sim.CrashDuring); ok && !x.hasCrashed(armed.Node, actual.Time, plan[i+1:]) {
			why := fmt.Sprintf("it waited for a handler of %v with a send, a write or a note, and none ran", armed.Node)
			missed = append(missed, Miss{At: e, Why: why})
		}
	}
	return missed
}

// hasCrashed reports whether a node has crashed between some time and the next Recover of a plan, which cancels a CrashDuring.
func (x *Effects) hasCrashed(node sim.NodeID, from sim.Time, later []sim.At) bool {
	to := sim.Never
	if i := slices.IndexFunc(later, func(e sim.At) bool { return uncounted(e.Action) == sim.Recover{Node: node} }); i >= 0 {
		to = later[i].Time
	}
	return slices.ContainsFunc(x.crashes, func(c crash) bool { return c.node == node && from <= c.time && c.time <= to })
}

func uncounted(a sim.Action) sim.Action {
	if counted, ok := a.(Counted); ok {
		return counted.Action
	}
	return a
}

// Usage is what a finished run has offered to the faults of disks and of speed.
type Usage struct {
	sim.Stats
	WritesTakeTime bool
	MayCrash       bool // another seed might have a crash
}

// Lacks returns what a run would have needed for an action to affect it, or "". A fault that the nodes merely tolerate
// lacks nothing.
func (u Usage) Lacks(a sim.Action) string {
	const noWrites = "no node wrote to its disk"
	wrote := u.Writes > 0
	switch a := uncounted(a).(type) {
	case sim.FullDisk, sim.Rot:
		if !wrote {
			return noWrites
		}
	case sim.SlowDisk:
		if !wrote {
			return noWrites
		}
		if !u.WritesTakeTime {
			return "writes take no time; set disk.latency"
		}
	case sim.LoseWrites, sim.TearWrites:
		if !wrote {
			return noWrites
		}
		if u.Crashes == 0 && !u.MayCrash {
			return "the damage shows only after a crash; add one"
		}
	case sim.Slow:
		waitedForDisk := wrote && u.WritesTakeTime
		if a.Work == 0 && u.Tasks == 0 && !waitedForDisk {
			return "nothing that the nodes do takes time; set the fault's work"
		}
	}
	return ""
}
