package simtest

import (
	"context"
	"errors"

	"lightcone/internal/search"
	"lightcone/sim"
)

// shrinkRuns is the budget for minimizing a failure.
const shrinkRuns = 1000

// minimize removes faults from a described run. It returns a *rerun.Mismatch if the original or the minimized run is not
// repeatable.
func (s *swarm) minimize(failed search.Run, keep *search.Recurrence) (*search.Minimized, error) {
	ctx, t := context.Background(), failed.Trial
	if err := s.search().Confirm(ctx, failed); err != nil {
		return nil, err
	}
	t.Faults = failed.Outcome.Faults
	if len(t.Faults) > 0 {
		limits := search.Limits{Budget: shrinkRuns, Keep: keep}
		m, err := s.describedSearch().Minimize(ctx, t, failed.Outcome.Symptom, limits)
		if !errors.Is(err, search.ErrNotReproduced) {
			return m, err
		}
	}
	return &search.Minimized{First: failed, Best: failed, Budget: shrinkRuns}, nil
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
