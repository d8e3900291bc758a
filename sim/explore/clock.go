package explore

import (
	"math/bits"

	"lightcone/sim"
)

const (
	million  = 1_000_000
	maxDrift = million / 2
)

// clock runs at a constant rate, and counts how often it is read.
type clock struct {
	ppm         int
	local, wall sim.Local // the readings at time 0
	reads       *int
	last        sim.Time // the time of the latest reading
}

// clockOf returns a constant-rate clock with the same initial readings as a node's own clock, and with that clock's
// mean rate over the first second.
func clockOf(cfg *sim.Config, id sim.NodeID) clock {
	if cfg.Clock == nil {
		return clock{}
	}
	w, _ := sim.New(sim.Config{Seed: cfg.Seed, Nodes: cfg.Nodes, New: cfg.New, Clock: cfg.Clock}) // cannot fail: these fields come from a valid Config
	c := clock{local: w.View().Local(id), wall: w.View().Wall(id)}
	w.Steer().Advance(1000 * million)
	c.ppm = min(max(int(w.View().Local(id)-c.local-1000*million)/1000, -maxDrift), maxDrift)
	return c
}

func (c *clock) Read(t sim.Time) sim.Local {
	*c.reads++
	c.last = t
	return c.local + sim.Local(scale(uint64(t), uint64(million+c.ppm), million, 0))
}

func (c *clock) Wall(t sim.Time) sim.Local { return c.Read(t) - c.local + c.wall }

// When returns the true time at which a timer due at the local time l fires. The engine calls it just after reading the
// clock; no process sees those reads, so they are not counted. The timer's duration is always rounded up, because the
// search does not yet know the exact instant at which the timer is set.
func (c *clock) When(l sim.Local) sim.Time {
	length, rate := min(l-c.Read(c.last), far), uint64(million+c.ppm)
	*c.reads -= 2
	return c.last + sim.Time(scale(uint64(length), million, rate, rate-1))
}

// scale returns (x*by + round) / over.
func scale(x, by, over, round uint64) uint64 {
	hi, lo := bits.Mul64(x, by)
	lo, carry := bits.Add64(lo, round, 0)
	q, _ := bits.Div64(hi+carry, lo, over)
	return q
}
