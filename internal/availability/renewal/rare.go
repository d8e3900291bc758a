package renewal

import (
	"errors"
	"fmt"

	"lightcone/models/reliability"
)

// Rare configures the estimation of rare outages. Set exactly one of Cycles and Stop.
type Rare struct {
	Forcing
	Seed   uint64
	Cycles int                       // run this many biased cycles, and as many unbiased ones
	Stop   *reliability.RelativeStop // run until the unavailability is this precise; the default minimum is 1000 cycles
	Limit  int                       // the maximum number of cycles with Stop; 0 means 10 million
	Level  float64                   // the confidence level for Stop; 0 means 0.95
}

// Validate reports every problem with r.
func (r Rare) Validate() error {
	errs := []error{r.Forcing.Validate()}
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf("renewal: Rare."+format, args...)) }
	if (r.Cycles == 0) == (r.Stop == nil) {
		wrong("Cycles is %d and Stop %v, want one of them", r.Cycles, r.Stop)
	}
	if r.Cycles < 0 {
		wrong("Cycles is %d, want at least 1", r.Cycles)
	}
	if r.Stop != nil {
		if err := r.Stop.Validate(); err != nil {
			wrong("Stop: %w", err)
		}
	}
	if r.Limit < 0 {
		wrong("Limit is %d, want at least 1, or 0 for the default", r.Limit)
	}
	if !(r.Level >= 0 && r.Level < 1) {
		wrong("Level is %v, want between 0 and 1, or 0 for .95", r.Level)
	}
	return errors.Join(errs...)
}

// Rarely accumulates the results of biased cycles. Its estimation methods return an error if the weights are too
// unreliable for a confidence interval.
type Rarely struct {
	Down    reliability.Weighted // downtime per cycle
	Outages reliability.Weighted // outages per cycle
	Length  reliability.Tally    // the lengths of unbiased cycles
}

// Unavailability returns the fraction of time that the system is down, or a *reliability.Refusal.
func (r *Rarely) Unavailability(level float64) (reliability.Estimate, error) {
	return r.Down.Share(&r.Length, level)
}

// Frequency returns the outages per unit of time.
func (r *Rarely) Frequency(level float64) (reliability.Estimate, error) {
	return r.Outages.Per(&r.Length, level)
}

// Add counts a cycle.
func (r *Rarely) Add(c Cycle) {
	r.Down.Add(c.LogWeight, c.Down)
	r.Outages.Add(c.LogWeight, float64(c.Outages))
	r.Length.Add(c.Plain)
}

// Rare simulates biased cycles. The same seed gives the same cycles.
func (s System) Rare(r Rare) (*Rarely, error) {
	if err := errors.Join(s.Validate(), r.Validate()); err != nil {
		return nil, err
	}
	cycles, err := s.Forced(r.Forcing, r.Seed)
	if err != nil {
		return nil, err
	}
	found := &Rarely{}
	for c := range cycles {
		found.Add(c)
		if r.done(found) {
			return found, nil
		}
	}
	return nil, fmt.Errorf("%w: after %d cycles, a cycle did not end", ErrNoOutages, found.Length.N())
}

func (r Rare) done(found *Rarely) bool {
	n := found.Length.N()
	if r.Cycles > 0 {
		return n == r.Cycles
	}
	limit, level, stop := r.Limit, r.Level, *r.Stop
	if limit == 0 {
		limit = 10_000_000
	}
	if level == 0 {
		level = .95
	}
	if stop.MinCycles == 0 {
		stop.MinCycles = 1000
	}
	if n >= limit {
		return true
	}
	if n < stop.MinCycles || n%100 != 0 {
		return false
	}
	e, err := found.Unavailability(level)
	return err == nil && stop.Done(e)
}
