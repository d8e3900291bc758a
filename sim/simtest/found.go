package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/rerun"
	"lightcone/sim/shrink"
)

// Minimization stops after this many runs or events, and returns the best result so far.
const (
	maxTries  = 500
	maxEvents = 10_000_000
)

// found is a failed run with its faults minimized.
type found struct {
	last   *attempt
	faults sim.Schedule
	of     int // the original number of faults; a crash and its restart count as one
	left   int
	runs   int
}

// search minimizes the faults of a failed run. It returns a *rerun.Mismatch if the original or the minimized run is not
// repeatable.
func (s *swarm) search(seed uint64, failed *attempt) (*found, error) {
	if err := s.confirm(failed, func() sim.Config { return s.config(seed) }); err != nil {
		return nil, err
	}
	symptom := failed.symptom()
	var drawn sim.Schedule
	cfg := s.config(seed)
	cfg.Faults = slices.Clone(cfg.Faults)
	for i, f := range cfg.Faults {
		cfg.Faults[i] = tap{f, &drawn}
	}
	first, err := s.attempt(cfg)
	if err != nil {
		return nil, err
	}
	if first.symptom() != symptom {
		return nil, &rerun.Mismatch{Seed: seed, One: "fails: " + symptom, Other: "does not fail"}
	}
	drawn = slices.DeleteFunc(drawn, func(e sim.At) bool { return e.Time > first.res.Now })
	slices.SortStableFunc(drawn, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })

	all := shrink.Outages(drawn)
	f := &found{last: first, faults: drawn, of: len(all), left: len(all)}
	events := uint64(0)
	fails := func(some [][]int) bool {
		if f.runs >= maxTries || events >= maxEvents {
			return false
		}
		f.runs++
		faults := pick(drawn, some)
		a, err := s.attempt(s.with(seed, faults))
		if err != nil {
			return false
		}
		events += a.res.Events
		if a.symptom() != symptom {
			return false
		}
		f.last, f.faults, f.left = a, faults, len(some)
		return true
	}
	if len(all) > 0 && fails(all) {
		shrink.Fewest(all, fails)
		return f, s.confirm(f.last, func() sim.Config { return s.with(seed, f.faults) })
	}
	return f, nil
}

// with returns the configuration for a seed, with only the given faults.
func (s *swarm) with(seed uint64, faults sim.Schedule) sim.Config {
	cfg := s.config(seed)
	cfg.Faults = []sim.Fault{faults}
	return cfg
}

// tap is a Fault that records the actions of another Fault.
type tap struct {
	fault sim.Fault
	drawn *sim.Schedule
}

func (p tap) CloneFault() sim.Fault {
	if c, ok := p.fault.(sim.FaultCloner); ok {
		p.fault = c.CloneFault()
	}
	return p
}

func (p tap) Next(now sim.Time, v sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	at, act, ok := p.fault.Next(now, v, r)
	if ok {
		*p.drawn = append(*p.drawn, sim.At{Time: at, Action: act})
	}
	return at, act, ok
}

// SeeksRoles reports whether the wrapped fault seeks roles.
func (p tap) SeeksRoles() bool {
	f, ok := p.fault.(sim.RoleSeeker)
	return ok && f.SeeksRoles()
}

// pick returns the actions of the selected outages, in time order.
func pick(faults sim.Schedule, some [][]int) sim.Schedule {
	places := slices.Concat(some...)
	slices.Sort(places)
	picked := make(sim.Schedule, 0, len(places))
	for _, i := range places {
		picked = append(picked, faults[i])
	}
	return picked
}

// summary lists the minimized faults, one action per line.
func (f *found) summary() string {
	lines := make([]string, len(f.faults))
	for i, e := range f.faults {
		lines[i] = fmt.Sprintf("%v %v", e.Time, e.Action)
	}
	return harness.Minimized(f.of, f.left, lines)
}
