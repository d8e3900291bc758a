package network

import (
	"math"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// onOff is a two-state continuous-time Markov process for one link, which alternates between good and bad with
// exponential holding times. It has its own random stream, keyed by the seed, the link and the parameters, so its
// timeline does not depend on the link's traffic.
type onOff struct {
	r     sim.Rand
	seed  uint64 // the run's seed when r was keyed
	bad   bool
	until sim.Time // the time of the next transition
}

// onOffParams holds the parameters of the process: the fraction of time in the bad state, and the mean length of a bad
// period.
type onOffParams struct {
	share float64
	mean  time.Duration
}

// forOnOff is the key that separates the links' on-off random streams from other streams.
const forOnOff = sim.ForStudy + 1

// begin starts the process of p's link at time 0, in its stationary state.
func (s *onOff) begin(distribution onOffParams, p *sim.Packet) {
	s.keyStream(distribution, p)
	s.restart(0, distribution)
}

// followReseed switches to the stream of p's seed, and reports whether a sim.Reseed has changed that seed. The current state
// lasts as planned.
func (s *onOff) followReseed(distribution onOffParams, p *sim.Packet) bool {
	if s.seed == p.Seed {
		return false
	}
	s.keyStream(distribution, p)
	return true
}

func (s *onOff) keyStream(distribution onOffParams, p *sim.Packet) {
	s.seed = p.Seed
	s.r = sim.NewRand(p.Seed, forOnOff, uint64(p.From), uint64(p.To), math.Float64bits(distribution.share), uint64(distribution.mean))
}

func (s *onOff) restart(now sim.Time, distribution onOffParams) {
	s.bad = s.r.Bool(distribution.share)
	s.until = now.Add(s.stay(distribution))
}

// advance advances the process to time now. After a gap of a million mean periods, it restarts from the stationary
// distribution, which is then exact to well below floating-point precision.
func (s *onOff) advance(now sim.Time, distribution onOffParams) {
	const many = 20
	if s.until.Add(min(distribution.mean, century>>many)<<many) < now {
		s.restart(now, distribution)
	}
	for s.until <= now {
		s.flip(s.until, distribution)
	}
}

// flip changes the state at the given time.
func (s *onOff) flip(at sim.Time, distribution onOffParams) {
	s.bad = !s.bad
	s.until = at.Add(s.stay(distribution))
}

// stay samples how long the current state lasts, at least 1 ns.
func (s *onOff) stay(distribution onOffParams) time.Duration {
	if distribution.mean == 0 || distribution.share <= 0 || distribution.share >= 1 {
		return math.MaxInt64 // forever
	}
	mean := float64(distribution.mean)
	if !s.bad {
		mean = min(mean*(1-distribution.share)/distribution.share, float64(century))
	}
	return max(1, dist.Duration(dist.Exponential{Mean: mean}, &s.r))
}
