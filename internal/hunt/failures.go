package hunt

import (
	"context"
	"slices"
	"sync"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// failures adapts the runs of a scenario to package triage, and keeps what it takes to repeat the failing ones.
type failures struct {
	*triage.Triage
	search  *search.Search
	space   func() (*swarm.Space, error)
	failing sim.Verdict // the least severe verdict that is a failure
	known   *known.List
	matches *known.Matches

	runs map[uint64]*failedRun // by seed; only those with a failure that is not known
}

// failedRun is what a hunt keeps of a failing run.
type failedRun struct {
	verdicts []result.Verdict // its failures that are not known, starting with the leading one

	// These are nil if many earlier runs had the same failures.
	trial *search.Trial // also nil unless settings were sampled
	repro *scenario.Repro
}

// maxTrials bounds the memory of a hunt in which many runs have the same failure.
const maxTrials = 1000

func newFailures(hunted *scenario.Scenario, s *search.Search, failing sim.Verdict, list *known.List) failures {
	matches := &known.Matches{}
	return failures{
		Triage:  triage.New(s, list, matches, triage.Limits{Passes: search.CensusRuns, Failures: maxTrials}),
		space:   sync.OnceValues(func() (*swarm.Space, error) { return swarm.New(hunted) }),
		search:  s,
		failing: failing,
		known:   list,
		matches: matches,
		runs:    map[uint64]*failedRun{},
	}
}

// describe returns the record of a run for the triage.
func (fs *failures) describe(r ran) *triage.Run {
	described := &triage.Run{Seed: r.seed}
	if r.tried.Outcome != nil && r.worst() == sim.Pass {
		described.Facts = r.tried.Outcome.Facts
	}
	for _, symptom := range symptomsOf(withoutExits(r.verdicts), fs.failing) {
		f := search.Failure{Seed: r.seed, Symptom: symptom, Events: r.events}
		if t, ok := fs.variableTrial(r, verdictWith(r.verdicts, symptom)); ok {
			f.Trial = t
			f.Facts = r.tried.Outcome.Facts
		}
		described.Failures = append(described.Failures, f)
	}
	return described
}

// variableTrial returns the trial of a failure. It returns false if variations of the run would tell nothing, or take too long.
func (fs *failures) variableTrial(r ran, v result.Verdict) (t search.Trial, ok bool) {
	if r.tried.Outcome == nil || v.Verdict == sim.Nondeterminism || v.Verdict == sim.LimitReached {
		return t, false
	}
	if o := detailOf(r.tried.Outcome); o.Account.Slow || !o.Plan.Scenario.Editable() {
		return t, false
	}
	t, err := fs.trialOf(r.seed, r.trial)
	if err != nil { // minimizing reports it
		return t, false
	}
	return variable(t, v), true
}

// trialOf returns the sampled trial if there is one, and otherwise that of a seed with the scenario's own settings.
func (fs *failures) trialOf(seed uint64, sampled *search.Trial) (search.Trial, error) {
	if sampled != nil {
		return *sampled, nil
	}
	space, err := fs.space()
	if err != nil {
		return search.Trial{}, err
	}
	return drawn(space.AsWritten(), seed)
}

// add records a run that has been matched, and returns its failures that are not known.
func (fs *failures) add(r ran, matched *triage.Run) []result.Verdict {
	fresh := fs.Record(matched)
	if len(fresh) == 0 {
		return nil
	}
	kept := &failedRun{}
	for _, f := range fresh {
		kept.verdicts = append(kept.verdicts, verdictWith(r.verdicts, f.Symptom))
	}
	if r.tried.Outcome != nil && slices.ContainsFunc(fresh, fs.IsKept) {
		kept.trial = r.trial
		kept.repro = detailOf(r.tried.Outcome).Repro()
	}
	fs.runs[r.seed] = kept
	return kept.verdicts
}

// bugs groups the failures.
func (fs *failures) bugs(ctx context.Context) ([]*search.Bug, error) {
	bugs, err := fs.Bugs(ctx)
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
