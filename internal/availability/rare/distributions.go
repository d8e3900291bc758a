package rare

import (
	"iter"
	"time"

	"lightcone/internal/availability/renewal"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Laws generates cycles for nodes with arbitrary failure and repair distributions, repair crews and shocks. Component i
// of the system is node i, which is crashed while the component is down. unit is the system's unit of time. Failures
// are accelerated as f specifies until the system is down, so the system's Works function should match what the
// protocol needs, such as a majority.
//
// With nonexponential distributions, nodes have already aged when a cycle starts, so cycles are dependent. The
// dependence is weak if failures are rare; see renewal.System.Forced.
func Laws(s renewal.System, f renewal.Forcing, seed uint64, unit time.Duration) (iter.Seq[Cycle], error) {
	forced, err := s.Forced(f, seed)
	if err != nil {
		return nil, err
	}
	return func(yield func(Cycle) bool) {
		for c := range forced {
			cycle := Cycle{LogWeight: c.LogWeight, Plain: float64(c.Plain * unit.Hours()), Plan: make(fault.Plan, len(c.Transitions))}
			for i, t := range c.Transitions {
				after := sim.Time(float64((t.At - c.Transitions[0].At) * float64(unit)))
				cycle.Plan[i] = sim.At{Time: after, Action: sim.Action(sim.Crash{Node: sim.NodeID(t.Part)})}
				if t.Up {
					cycle.Plan[i].Action = sim.Recover{Node: sim.NodeID(t.Part)}
				}
			}
			if !yield(cycle) {
				return
			}
		}
	}, nil
}
