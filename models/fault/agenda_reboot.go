package fault

import (
	"iter"
	"slices"
	"time"

	"lightcone/sim"
)

// This file has the crashes that are reboots (Spec.Reboot). Whether a crash happens, and when its node restarts, is known only
// after the budget and the overlaps have been resolved. A reboot therefore passes through those steps as a rebootMark, and
// withReboots then replaces the mark by a sim.ResetClock.

// rebootMark accompanies a crash of its node at the same time. It never appears in a finished plan.
type rebootMark struct{ sim.ResetClock }

// asReboot returns the outages that replace a crash if it is a reboot. r decides that, with the probability p.
func asReboot(crash Outage, p float64, r sim.Rand) []Outage {
	if !r.Bool(p) {
		return []Outage{crash}
	}
	if role, isByRole := crash.Action.(ByRole); isByRole { // only that action will know the node
		role.Reboots = true
		crash.Action = role
		return []Outage{crash}
	}
	node, _ := sim.Subject(crash.Action)
	mark := Outage{From: crash.From, To: crash.From, Action: rebootMark{sim.ResetClock{Node: node}}}
	// The mark comes first, so that it precedes the restart even if the crash has no length.
	return []Outage{mark, crash}
}

// rebooting wraps a generator of crashes, and makes each of them a reboot with the probability p.
type rebooting struct {
	Law
	p float64
}

// Outages yields the crashes of the wrapped generator, at the same times as without reboots.
func (l rebooting) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for crash := range l.Law.Outages(w) {
			node, _ := sim.Subject(crash.Action) // Nobody for a role
			r := w.Rand(uint64(node), forReboots, uint64(crash.From))
			for _, o := range asReboot(crash, l.p, r) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// label returns the wrapped generator's name, which keys its random streams.
func (l rebooting) label() string { return labelOf(l.Law) }

// withReboots returns a plan of the agenda with a reset of the clock before each restart that follows a rebootMark, and without
// the marks.
func (a *Agenda) withReboots(marked Plan) Plan {
	if !slices.ContainsFunc(a.Faults, func(s Spec) bool { return s.Reboot > 0 }) {
		return marked
	}
	nodes := make([]downtime, a.Nodes+a.Clients)
	exists := func(id sim.NodeID) bool { return int(id) < len(nodes) } // Plan.Validate reports the others
	var plan Plan
	for _, e := range marked {
		switch act := e.Action.(type) {
		case rebootMark:
			if exists(act.Node) {
				nodes[act.Node].isMarked = true
				nodes[act.Node].markedAt = e.Time
			}
			continue
		case sim.Recover:
			if exists(act.Node) {
				plan = append(plan, nodes[act.Node].reset(act.Node, e.Time)...)
				nodes[act.Node] = downtime{}
			}
		case ByRole:
			if _, restarts := act.Sample().(sim.Recover); restarts { // it may pick any node that is down
				for id, d := range nodes {
					plan = append(plan, d.reset(sim.NodeID(id), e.Time)...)
				}
			}
		default:
			id, stops := stoppedNode(act)
			if stops && !isPause(act) && exists(id) && !nodes[id].isDown {
				nodes[id].isDown = true
				nodes[id].crashedAt = e.Time
				nodes[id].isMidway = isMidway(act)
			}
		}
		plan = append(plan, e)
	}
	return Merge(plan) // puts the resets in time order
}

// downtime is what a plan has done to a node since its last restart.
type downtime struct {
	isDown    bool
	crashedAt sim.Time // of the first crash
	isMidway  bool     // that crash waits for a handler, so the node may still be up
	isMarked  bool
	markedAt  sim.Time // of the latest rebootMark
}

// reset returns the entry that resets the node's clock for a restart, or nothing if none of its crashes is a reboot.
func (d downtime) reset(node sim.NodeID, restart sim.Time) Plan {
	wasSkipped := !d.isDown || d.markedAt < d.crashedAt // by the budget, which leaves the mark
	if !d.isMarked || wasSkipped {
		return nil
	}
	longestBoot := restart.Sub(d.markedAt) / bootDivisor
	if d.isMidway { // a reset has no effect before the handler has come, so it waits as long as it can
		longestBoot = min(longestBoot, time.Microsecond)
	}
	return Plan{{Time: bootTime(restart, longestBoot), Action: sim.ResetClock{Node: node}}}
}

// bootDivisor limits the time for which a node boots to a sixteenth of its outage.
const bootDivisor = 16

// bootTime returns when the clock of a node that reboots starts again at 0. That is at most longest before the restart, by an
// amount that differs from one restart to the next. Otherwise each incarnation would repeat the readings of the last one
// exactly, which no real machine does.
func bootTime(restart sim.Time, longest time.Duration) sim.Time {
	if longest == 0 {
		return restart
	}
	r := sim.NewRand(uint64(restart), forReboots)
	booting := 1 + time.Duration(r.Uint64N(uint64(longest)))
	return restart.Add(-booting)
}
