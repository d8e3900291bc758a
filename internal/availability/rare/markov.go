package rare

import (
	"errors"
	"fmt"
	"iter"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Markov generates cycles for identical nodes that crash and are repaired independently, with exponential times.
//
// Force enables failure biasing (Lewis and Böhm, Nuclear Engineering and Design 77, 1984). While some nodes are down
// but enough are up, the next event is a failure with probability Force, however rare failures really are. Only the
// order of failures and repairs is biased, not the times between them, so the weight is a product of one ratio per
// step.
type Markov struct {
	Nodes      int
	Need       int           // biasing stops for the rest of a cycle once fewer nodes than this are up
	MTTF, MTTR time.Duration // mean times to failure and to repair
	Force      float64       // in (0, 1); 0 means no biasing
}

// Validate reports every problem with m.
func (m Markov) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("rare: Markov."+format, args...)) }
	if m.Nodes < 1 {
		bad("Nodes is %d, want at least 1", m.Nodes)
	}
	if m.Need < 1 || m.Need > m.Nodes {
		bad("Need is %d, want 1 to Nodes, which is %d", m.Need, m.Nodes)
	}
	if m.MTTF <= 0 || m.MTTR <= 0 {
		bad("MTTF and MTTR are %v and %v, want more than 0", m.MTTF, m.MTTR)
	}
	if m.Force < 0 || m.Force >= 1 {
		bad("Force is %v, want 0 to less than 1", m.Force)
	}
	return errors.Join(errs...)
}

// MeanLength returns the mean time between the first failures of consecutive cycles, in hours. That is 1/(n lambda)
// divided by the probability that all nodes are up.
func (m Markov) MeanLength() float64 {
	up := 1.0
	for range m.Nodes {
		up = float64(up * (m.MTTF.Hours() / (m.MTTF.Hours() + m.MTTR.Hours())))
	}
	return m.MTTF.Hours() / float64(m.Nodes) / up
}

const forMarkov = 0x6d61726b // distinguishes the random stream of Markov.Cycles; ASCII "mark"

// Cycles returns an infinite sequence of cycles, determined by the seed.
func (m Markov) Cycles(seed uint64) (iter.Seq[Cycle], error) {
	if err := m.Validate(); err != nil {
		return nil, err
	}
	length := m.MeanLength()
	return func(yield func(Cycle) bool) {
		r := sim.NewRand(seed, sim.ForStudy, forMarkov)
		for {
			c := m.draw(&r)
			c.Plain = length
			if !yield(c) {
				return
			}
		}
	}, nil
}

// draw samples one cycle.
func (m Markov) draw(r *sim.Rand) Cycle {
	up := make([]sim.NodeID, m.Nodes)
	for i := range up {
		up[i] = sim.NodeID(i)
	}
	var down []sim.NodeID
	var c Cycle
	at, forced := 0.0, m.Force > 0
	step := func(from, to *[]sim.NodeID) sim.NodeID {
		i := r.IntN(len(*from))
		id := (*from)[i]
		*from = append((*from)[:i], (*from)[i+1:]...)
		*to = append(*to, id)
		return id
	}
	fail := func() { c.Plan = append(c.Plan, sim.At{Time: sim.Time(at), Action: sim.Crash{Node: step(&up, &down)}}) }
	for fail(); len(down) > 0; {
		forced = forced && len(up) >= m.Need
		failures, repairs := float64(len(up))/float64(m.MTTF), float64(len(down))/float64(m.MTTR)
		at += dist.Exponential{Mean: 1 / (failures + repairs)}.Sample(r)
		p := failures / (failures + repairs)
		q := p
		if forced && len(up) > 0 {
			q = m.Force
		}
		if r.Bool(q) {
			c.LogWeight += dist.Log(p / q)
			fail()
		} else {
			c.LogWeight += dist.Log((1 - p) / (1 - q))
			c.Plan = append(c.Plan, sim.At{Time: sim.Time(at), Action: sim.Recover{Node: step(&down, &up)}})
		}
	}
	return c
}
