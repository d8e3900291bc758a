package search

import (
	"context"
	"math"
	"slices"
)

// Work is an amount of computation, in events. Unlike time, it is the same on every machine.
type Work uint64

// WorkOf returns the cost of a run. Setting a run up takes about as long as a few hundred of its events.
func WorkOf(o *Outcome) Work {
	const setup = 300
	return Work(o.Events) + setup
}

// MeasureMore adds runs to the rate of a step, until that rate is known well enough, the work is done or the context is
// canceled. The step must yield only runs that r has not counted yet.
//
// With an error, r has the runs so far.
func (s *Search) MeasureMore(ctx context.Context, r *Recurrence, step Step, work Work) error {
	// With so many failures, a recheck needs fewer runs than the measurement took to rule out half of the rate.
	const enoughFailures = 8
	rate := r.rate(step.Kind)
	defer func() { r.setRate(rate) }()
	var done Work
	goesOn := func() bool { return rate.Failed < enoughFailures && done < work }
	if !goesOn() {
		return nil
	}
	for tried := range step.Runs(ctx, math.MaxInt32) {
		recurs, err := s.triedRecurs(ctx, r, tried)
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return err
		}
		s.notice(tried.Run)
		r.count(&rate, tried.Outcome, recurs)
		if rate.Step == WholeHunt && recurs && len(r.Seeds) < listedSeeds {
			r.Seeds = append(slices.Clip(r.Seeds), tried.Seed) // a clone shares the seeds
		}
		if rate.Step != WholeHunt && r.reaches(tried.Outcome.Facts) { // the hunt has not counted this for its own runs
			rate.Reached++
		}
		done += WorkOf(tried.Outcome)
		if !goesOn() {
			break
		}
	}
	return nil
}

// RunsOf returns the number of runs that r has counted for a step.
func (r *Recurrence) RunsOf(step StepKind) int { return r.rate(step).Runs }

func (r *Recurrence) setRate(rate Rate) {
	i := slices.IndexFunc(r.Rates, func(old Rate) bool { return old.Step == rate.Step })
	switch {
	case i >= 0:
		r.Rates[i] = rate
	case rate.Runs > 0:
		r.Rates = append(r.Rates, rate)
	}
}

// UsualRuns returns an [Effort.Usual] for runs like those of a step: cheap runs can be many more than slow ones. It
// executes the first few of them.
func UsualRuns(ctx context.Context, step Step) int {
	const (
		sample   = 16
		stepWork = usualRuns * 6000 // about ten CPU seconds
	)
	var work Work
	for tried := range step.Runs(ctx, sample) {
		if tried.Err != nil { // the recheck reports it
			return usualRuns
		}
		work += WorkOf(tried.Outcome)
		if work >= sample*stepWork/usualRuns {
			return usualRuns
		}
	}
	if work == 0 {
		return usualRuns
	}
	return int(sample * stepWork / work)
}
