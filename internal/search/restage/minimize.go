package restage

import (
	"context"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
)

// Stage is a system of handlers whose failures can be restaged. Its runs must obey Trial.Director.
type Stage struct {
	// Search makes runs with everything that a report needs, such as strict mode and the list of faults. Its system must be
	// a search.Repeater.
	*search.Search
	// Screen makes a run as cheaply as it can. Its outcomes need only their symptoms and their events.
	Screen search.System
	// Model returns the faults that the settings of a trial allow, with the number of servers.
	Model func(search.Trial) *adversary.Model
	// Setup is the cost of starting a run, in events.
	Setup uint64
	// Effort multiplies the work of restaging. 0 turns it off, for a caller that has little time.
	Effort uint64
}

// MostEvents is the work of all restaging for each unit of effort. It comes on top of search.Limits.Events.
const MostEvents = 2_500_000

// The work of the steps, in events.
const (
	longRun     = 1_200     // such a failure is restaged first, since search.Minimize needs thousands of runs
	earlyRuns   = 300       // that may cost as much as so many runs of the failure
	earlyEvents = 1_200_000 // but no more than this
	lastEvents  = 400_000   // for minimizing a small result again
)

// Numbers of faults and message faults.
const (
	// FewFaults is as many as a textbook's figure has.
	FewFaults  = 4
	someFaults = 6 // such a run is easy for search.Minimize
	manyFaults = 20
)

// Minimize is like search.Minimize, but screens its runs, and restages a violation of safety. A rough result is not restaged.
func (s Stage) Minimize(ctx context.Context, t search.Trial, symptom string, l search.Limits) (*search.Minimized, error) {
	return s.minimizeWith(ctx, t, symptom, l, (*restager).minimize)
}

// MinimizeScreened is like Minimize with an Effort of 0. A program that calls only this method does not link restaging.
func (s Stage) MinimizeScreened(ctx context.Context, t search.Trial, symptom string, l search.Limits) (*search.Minimized, error) {
	s.Effort = 0
	return s.minimizeWith(ctx, t, symptom, l, nil)
}

// minimizeWith calls restage if the failure can be restaged.
func (s Stage) minimizeWith(ctx context.Context, t search.Trial, symptom string, l search.Limits,
	restage func(*restager) (*search.Minimized, error),
) (*search.Minimized, error) {
	t.Edited = true
	screened, err := s.Screen.Run(ctx, t)
	if err != nil || !screened.Shows(symptom) { // the failure needs strict mode
		return s.Search.Minimize(ctx, t, symptom, l)
	}
	o, err := s.System.Run(ctx, t)
	if err != nil {
		return nil, err
	}
	screening := *s.Search
	screening.System = screenedSystem{System: s.System, screen: s.Screen}
	s.Search = &screening
	if !s.canRestage(search.Run{Trial: t, Outcome: o}, symptom, l) {
		return s.Search.Minimize(ctx, t, symptom, l)
	}
	first := search.Run{Trial: t, Outcome: o}
	r := &restager{Stage: s, ctx: ctx, symptom: symptom, limits: l, first: first, best: first}
	return restage(r)
}

// canRestage reports whether a failure means the same in any other run, and whether its faults may move.
func (s Stage) canRestage(run search.Run, symptom string, l search.Limits) bool {
	isSafety := slices.ContainsFunc(run.Outcome.Symptoms(), func(f search.Symptom) bool {
		return (f.String() == symptom || f.Text == symptom) && f.IsSafety() && !f.StandsForLiveness
	})
	traits := s.System.Traits(run.Trial)
	isFree := traits.Reseed && traits.Shorten && traits.Timing == search.Free
	return isSafety && isFree && s.Effort > 0 && !l.IsRough
}

// minimize alternates restaging with search.Minimize, which is better at all that needs no new run. If the context ends, it
// returns the best run so far.
func (r *restager) minimize() (*search.Minimized, error) {
	if r.best.Outcome.Events > longRun {
		r.search(min(earlyRuns*r.best.Outcome.Events, earlyEvents), func() bool { return FaultsOf(r.best) <= someFaults && r.best.Outcome.Events <= longRun })
		// A long run with few faults is a dead end: without the others, search.Minimize has no earlier place at which to fail.
		if r.best.Outcome.Events > r.first.Outcome.Events/2 {
			r.best = r.first
		}
	}
	most := r.Effort * MostEvents
	left := most - min(r.events, most)
	limits := r.limits
	limits.IsRough = true
	limits.IsImpatient = true              // restaging makes better use of the time
	if r.best.Outcome != r.first.Outcome { // the guess is a variant of the first run, and may be larger by now
		limits.Guess = nil
	}
	rough := r.shrink(limits)

	r.search(left, func() bool { return false })
	var last *search.Minimized
	switch {
	case r.err != nil:
	case r.best.Outcome == rough.Best.Outcome:
		if last, r.err = rough.Finish(); r.err == nil {
			r.take(last, rough.Runs, rough.Events)
		}
	default:
		limits.IsRough = false
		limits.IsImpatient = false
		limits.Guess = nil
		limits.Events = r.Effort * lastEvents
		last = r.shrink(limits)
	}

	m := r.result()
	switch {
	case r.ctx.Err() != nil:
	case r.err != nil:
		return nil, r.err
	default:
		m.Budget = max(last.Budget, m.Runs)
		m.IsFinished = last.IsFinished
	}
	return m, nil
}

// shrink passes the best run to search.Minimize, and takes the result. It returns nil after an error.
func (r *restager) shrink(l search.Limits) (m *search.Minimized) {
	if r.err != nil {
		return nil
	}
	if report := l.Progress; report != nil {
		earlier := r.runs
		l.Progress = func(runs int, best *search.Minimized) {
			if best != nil {
				best.First = r.first
			}
			report(earlier+runs, best)
		}
	}
	if m, r.err = r.Search.Minimize(r.ctx, r.best.Trial, r.symptom, l); r.err == nil {
		r.take(m, 0, 0)
		r.err = r.ctx.Err()
	}
	return m
}

// take takes the best run of a result, and adds its work beyond that which has been counted before.
func (r *restager) take(m *search.Minimized, countedRuns int, countedEvents uint64) {
	r.best = m.Best
	r.runs += m.Runs - countedRuns
	r.events += m.Events - countedEvents
}

func (r *restager) result() *search.Minimized {
	return &search.Minimized{First: r.first, Best: r.best, Runs: r.runs, Budget: r.runs, Events: r.events}
}

// screenedSystem first makes each run as cheaply as it can, since nearly all runs of minimizing pass.
type screenedSystem struct {
	search.System
	screen search.System
}

// Run implements search.System.
func (s screenedSystem) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	o, err := s.Screen(ctx, t)
	if err != nil || o.Symptom == "" {
		return o, err
	}
	return s.Describe(ctx, t)
}

// Screen implements search.Screener.
func (s screenedSystem) Screen(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	o, err := s.screen.Run(ctx, t)
	if err != nil {
		return nil, err
	}
	if o.Symptom == "" {
		return &search.Outcome{Events: o.Events}, nil
	}
	return o, nil
}

// Describe implements search.Screener.
func (s screenedSystem) Describe(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	return s.System.Run(ctx, t)
}

// Repeat implements search.Repeater.
func (s screenedSystem) Repeat(ctx context.Context, t search.Trial, first *search.Outcome, times int) error {
	return s.System.(search.Repeater).Repeat(ctx, t, first, times)
}
