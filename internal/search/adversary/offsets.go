package adversary

import (
	"time"

	"lightcone/sim"
)

// This file keeps the wall clocks within Model.MaxOffset, and takes them to its ends.

// offsets returns the errors with which the wall clocks of a seed begin, or nil for a model without MaxOffset.
func (p *Profile) offsets(seed uint64) []time.Duration {
	if p.model.MaxOffset == 0 {
		return nil
	}
	r := sim.NewRand(seed, sim.ForStudy, forOffsets)
	offsets := make([]time.Duration, len(p.nodes))
	for id := range offsets {
		offsets[id] = p.model.randomOffset(&r)
	}
	return offsets
}

// randomOffset favors the extremes. A wait that is slightly too short fails only between the fastest clock and the slowest.
func (m *Model) randomOffset(r *sim.Rand) time.Duration {
	if r.Bool(0.2) {
		return r.Duration(0, 2*m.MaxOffset) - m.MaxOffset
	}
	return pick(r, []time.Duration{-m.MaxOffset, m.MaxOffset})
}

// firstOffset returns the error with which a wall clock begins.
func (c *Conditions) firstOffset(id sim.NodeID) time.Duration {
	if int(id) < len(c.Offsets) {
		return c.Offsets[id]
	}
	return 0
}

// offsetOf returns the current error of a wall clock, in a model with MaxOffset.
func (g *Guard) offsetOf(id sim.NodeID) time.Duration {
	return g.conditions.firstOffset(id) + g.wallSteps[id]
}

// withOffsets returns the clocks of a model with MaxOffset. inner, which may be nil, gives their monotonic times.
func (c Conditions) withOffsets(inner func(sim.NodeID, *sim.Rand) sim.Clock) func(sim.NodeID, *sim.Rand) sim.Clock {
	return func(id sim.NodeID, r *sim.Rand) sim.Clock {
		own := synchronized{Clock: sim.PerfectClock{}, offset: c.firstOffset(id)}
		if inner != nil {
			if given := inner(id, r); given != nil {
				own.Clock = given
			}
		}
		return own
	}
}

// synchronized is a clock whose wall time keeps its distance from true time, however its monotonic time drifts or jumps.
type synchronized struct {
	sim.Clock
	offset time.Duration
}

func (c synchronized) Wall(t sim.Time) sim.Local { return sim.Local(t) + sim.Local(c.offset) }

// IsSynchronized tells the engine that clock faults leave the wall time alone.
func (synchronized) IsSynchronized() {}

func (c synchronized) CloneClock() sim.Clock {
	if inner, ok := c.Clock.(sim.ClockCloner); ok {
		c.Clock = inner.CloneClock()
	}
	return c
}
