package workload

import (
	"errors"
	"fmt"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Arrivals is a stationary arrival process with independent gaps between arrivals (a renewal process), so it needs no
// state.
type Arrivals interface {
	// First samples the time to the first arrival, for a process that is already in its steady state.
	First(r *sim.Rand) time.Duration
	// Gap samples the time from one arrival to the next.
	Gap(r *sim.Rand) time.Duration
	// Rate returns the mean number of arrivals per second.
	Rate() float64
	// Validate reports every problem with the parameters.
	Validate() error
}

// Poisson is a Poisson arrival process with the given mean rate per second. It models a large population of independent
// users.
type Poisson float64

// Constant is an evenly spaced arrival process with the given rate per second and a random phase.
type Constant float64

// Bursts is an interrupted Poisson process (Kuczura, 1973), which is a Markov-modulated Poisson process with two
// states. Arrivals are Poisson while it is on, and there are none while it is off. Both states have exponential
// durations.
type Bursts struct {
	Peak    float64       // the arrival rate per second during a burst
	On, Off time.Duration // the mean lengths of a burst and of the pause between bursts
}

const (
	second  = float64(time.Second)
	slowest = 1e-9 // arrivals per second: one in 30 years
	fastest = 1e9
	longest = 24 * time.Hour
	rarest  = 0.001 // the minimum mean number of arrivals per burst
)

// First samples the time to the first arrival, which has the same distribution as any gap.
func (p Poisson) First(r *sim.Rand) time.Duration { return p.Gap(r) }

// Gap samples the time to the next arrival.
func (p Poisson) Gap(r *sim.Rand) time.Duration {
	return dist.Rounded(dist.Exponential{Mean: second / float64(p)}.Sample(r))
}

// Rate returns the mean number of arrivals per second.
func (p Poisson) Rate() float64 { return float64(p) }

// Validate checks that the rate is in range.
func (p Poisson) Validate() error { return validRate("Poisson", float64(p)) }

// First samples the time to the first arrival.
func (c Constant) First(r *sim.Rand) time.Duration { return r.Duration(0, max(c.Gap(r)-1, 0)) }

// Gap returns the time to the next arrival.
func (c Constant) Gap(*sim.Rand) time.Duration { return time.Duration(second/float64(c) + 0.5) }

// Rate returns the number of arrivals per second.
func (c Constant) Rate() float64 { return float64(c) }

// Validate checks that the rate is in range.
func (c Constant) Validate() error { return validRate("Constant", float64(c)) }

// InTurn returns the arrivals of one of several clients that all have the arrivals a. Clients with Constant arrivals take
// turns, from a phase that the seed chooses, so that their requests together are evenly spaced too. InTurn returns any other
// arrivals as they are.
func InTurn(a Arrivals, client, clients int, seed uint64) Arrivals {
	c, isConstant := a.(Constant)
	if !isConstant || clients == 1 {
		return a
	}
	r := sim.NewRand(seed, sim.ForStudy, forPhase)
	turns := float64(client) + r.Float64()
	return phased{c, time.Duration(turns / float64(clients) * float64(c.Gap(&r)))}
}

// phased is a Constant process with a given phase.
type phased struct {
	Constant
	first time.Duration
}

func (p phased) First(*sim.Rand) time.Duration { return p.first }

// First samples the time to the first arrival, starting inside a burst with the steady-state probability.
func (b Bursts) First(r *sim.Rand) time.Duration {
	if r.Bool(float64(b.On) / (float64(b.On) + float64(b.Off))) {
		return b.Gap(r)
	}
	return exponential(b.Off, r) + b.Gap(r)
}

// Gap samples the time to the next arrival. The previous arrival was inside a burst, whose remaining length is
// memoryless.
func (b Bursts) Gap(r *sim.Rand) time.Duration {
	var gap time.Duration
	for {
		arrival, over := Poisson(b.Peak).Gap(r), exponential(b.On, r)
		if arrival <= over {
			return gap + arrival
		}
		gap += over + exponential(b.Off, r)
	}
}

func exponential(mean time.Duration, r *sim.Rand) time.Duration {
	return dist.Rounded(dist.Exponential{Mean: float64(mean)}.Sample(r))
}

// Rate returns the mean number of arrivals per second.
func (b Bursts) Rate() float64 {
	return float64(b.Peak * (float64(b.On) / (float64(b.On) + float64(b.Off))))
}

// Validate reports every problem with the parameters.
func (b Bursts) Validate() error {
	errs := []error{validRate("Bursts.Peak", b.Peak)}
	if b.On <= 0 || b.On > longest {
		errs = append(errs, fmt.Errorf("workload: Bursts.On is %v, want more than 0, at most %v", b.On, longest))
	}
	if b.Off <= 0 || b.Off > longest {
		errs = append(errs, fmt.Errorf("workload: Bursts.Off is %v, want more than 0, at most %v", b.Off, longest))
	}
	if b.Peak > 0 && b.On > 0 && float64(b.Peak*float64(b.On)) < rarest*second {
		errs = append(errs, fmt.Errorf("workload: Bursts.Peak is %v per second and On is %v, want at least %v arrivals per burst", b.Peak, b.On, rarest))
	}
	return errors.Join(errs...)
}

func validRate(place string, rate float64) error {
	if rate >= slowest && rate <= fastest {
		return nil
	}
	return fmt.Errorf("workload: %s is %v per second, want %v to %v", place, rate, slowest, fastest)
}
