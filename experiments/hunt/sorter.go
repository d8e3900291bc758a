package hunt

import (
	"context"

	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/sim"
)

// sorter sets a hunt's known failures aside, and collects what it takes to group the others.
type sorter struct {
	search  *search.Search
	space   func() (*swarm.Space, error)
	failing sim.Verdict
	known   *known.List

	matched  map[*known.Entry]int // runs
	failures []search.Failure     // as in Hunted.Failures
	symptoms map[string]int       // failures, by identity
	passing  search.Census
}

// failureOf returns the record of a failing run. It has no facts if variations of the run would tell nothing, or take too long.
func (s *sorter) failureOf(r ran) search.Failure {
	v := scenario.FirstFailed(r.verdicts, s.failing)
	f := search.Failure{Seed: r.seed, Identity: search.Identity(symptomOf(v)), Message: messageOf(v), Events: r.events}
	o := detailOf(r.tried.Outcome)
	if v.Verdict == sim.Nondeterminism || v.Verdict == sim.LimitReached || o.Account.Slow || !o.Plan.Scenario.Editable() {
		return f
	}
	t, err := s.trialOf(r)
	if err != nil { // minimizing reports it
		return f
	}
	own := settingsOf(t)
	own.liveness = needsWholeRun(t, v)
	t.Settings = own
	f.Trial = t
	f.Facts = r.tried.Outcome.Facts
	return f
}

func (s *sorter) trialOf(r ran) (search.Trial, error) {
	if r.trial != nil {
		return *r.trial, nil
	}
	space, err := s.space()
	if err != nil {
		return search.Trial{}, err
	}
	return drawn(space.AsWritten(), r.seed)
}

// match returns the entry under which a run's failure is known, or nil.
func (s *sorter) match(r ran) (*known.Entry, error) {
	if !s.mayBeKnown(r) {
		return nil, nil
	}
	return s.known.Match(context.Background(), s.search, s.failureOf(r))
}

// mayBeKnown reports whether a run has the symptom of a known failure.
func (s *sorter) mayBeKnown(r ran) bool {
	if s.known == nil || r.worst() < s.failing || !isKnowable(r.worst()) {
		return false
	}
	identity := search.Identity(symptomOf(scenario.FirstFailed(r.verdicts, s.failing)))
	return s.known.Has(identity)
}

// isKnowable reports whether a verdict is a result. A run that is undecided, unfinished or nondeterministic has none.
func isKnowable(v sim.Verdict) bool { return v >= sim.Liveness && v != sim.Nondeterminism }

// mostTrials bounds the memory of a hunt in which many runs fail.
const mostTrials = 1000

func (s *sorter) add(r ran) {
	switch worst := r.worst(); {
	case r.known != nil:
		s.matched[r.known]++
	case worst == sim.Pass:
		s.passing.Add(r.tried.Outcome.Facts)
	case worst >= s.failing:
		f := s.failureOf(r)
		s.symptoms[f.Identity]++
		s.failures = append(s.failures, f)
		if !s.keepsLast() {
			s.failures[len(s.failures)-1] = search.Failure{Seed: f.Seed, Identity: f.Identity, Message: f.Message}
		}
	}
}

// keepsLast reports whether there is room for the trial of the latest failure. A new symptom always has room.
func (s *sorter) keepsLast() bool {
	return len(s.failures) <= mostTrials || s.symptoms[s.failures[len(s.failures)-1].Identity] == 1
}

// bugs groups the failures.
func (s *sorter) bugs(ctx context.Context) ([]*search.Bug, error) {
	bugs, err := s.search.Bugs(ctx, s.failures, &s.passing)
	for _, b := range bugs {
		if b.Needs != search.NoFault {
			continue
		}
		own := settingsOf(b.Example().Trial)
		keepsMessageFaults := own.liveness || !own.Scenario.Network.Forgetful()
		if keepsMessageFaults && hasMessageFaults(own.Scenario) {
			b.Needs = ""
		}
	}
	return bugs, err
}
