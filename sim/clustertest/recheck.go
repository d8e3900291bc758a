package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// This file measures how often a failure recurs, and looks for it again after a change.

// seedTrial returns the trial of a seed, in a hunt if varied is set, or else with the cluster as written.
func seedTrial(varied bool, seed uint64) search.Trial {
	if varied {
		return trialOf(huntJob(seed))
	}
	return trialOf(job{Seed: seed})
}

// freshSteps returns the steps that keep a finding's faults, or only its settings. timing says whether faults are stretched.
func (s *suite) freshSteps(f *finding, timing search.Timing) []search.Step {
	minimized := trialOf(f.job)
	minimized.Settings = settings{base: f.job, timing: timing, lastFault: f.hunt.LastFault}
	minimized.Until = cmp.Or(f.job.Until, f.hunt.Until)
	minimized.Faults = scheduleOf(f.outcome)
	if f.job.Faults != nil && f.job.Only == nil { // the run may now end before some of them
		minimized.Faults = storedSchedule(f.job.Faults)
	}
	sameSettings := func(seed uint64) (search.Trial, error) {
		t := seedTrial(f.hunt.Varied, f.job.Seed)
		t.Seed = seed
		return t, nil
	}
	return []search.Step{
		s.search.WithFaultsOf(minimized),
		{Kind: search.SameSettings, Runs: s.search.Fresh(sameSettings)},
	}
}

// stretching says whether fresh seeds may stretch a finding's faults.
func (f *finding) stretching() search.Timing {
	if f.hunt.LastFault == 0 {
		return search.Rigid
	}
	return search.Free
}

// huntTrial returns the trial of a seed in the search that made a finding.
func (f *finding) huntTrial(seed uint64) (search.Trial, error) {
	return seedTrial(f.hunt.Varied, seed), nil
}

// measure records how often a minimized finding recurs.
func (s *suite) measure(ctx context.Context, f *finding, e effort) error {
	first := f.first
	if f.outcome.CutShort {
		f.hunt.Until = f.outcome.Now
	}
	if n := len(first.Faults); n > 0 && timingOf(first) == search.Free {
		f.hunt.LastFault = first.Faults[n-1].Stored.At
	}
	if saved := s.savedRecurrence(f); saved != nil {
		f.Recurrence = saved
		return nil
	}
	reruns := search.DefaultReruns
	if e != thoroughly { // a test with few seeds has slow ones
		reruns = min(reruns, cmp.Or(s.request.Runs, s.runs))
	}
	steps := s.freshSteps(f, f.stretching())
	clues, err := s.search.Measure(ctx, f.Recurrence, factsOf(f.job, f.outcome), steps, search.Reruns(reruns))
	if len(f.evidence) == 0 {
		f.evidence = clues
	}
	return err
}

// savedRecurrence returns the recurrence in the repro that the replay of one seed is about to replace, if that has the same
// run. The replay alone could not tell how many other seeds fail.
func (s *suite) savedRecurrence(f *finding) *search.Recurrence {
	if !s.request.OneSeed {
		return nil
	}
	saved, err := harness.ReadKeptHeader(s.filesOf(f) + ".json")
	if err != nil || saved.Digest != fmt.Sprintf("%016x", f.outcome.Digest) || saved.Hunt.Varied != f.hunt.Varied {
		return nil
	}
	return saved.Recurrence
}

// savedFinding returns the finding of a repro or a kept case, whose job now has the outcome o.
func savedFinding(j job, k harness.Kept, o *outcome) *finding {
	j.Verbose = false
	f := &finding{job: j, first: o, outcome: o, hunt: k.Hunt}
	f.Finding = &driver.Finding{Seed: j.Seed, Recurrence: k.Recurrence, IsSaved: true, Detail: f}
	if k.Recurrence == nil {
		f.Recurrence = &search.Recurrence{Failure: search.Identity(k.Symptom), Seeds: []uint64{k.Seed}}
		f.hunt.Varied = j.Swarm || j.Strategy != nil
	}
	return f
}

// caseOf returns a saved finding as the driver takes it, without fresh seeds.
func (s *suite) caseOf(saved *finding, exact search.Run, e effort) driver.Case {
	return driver.Case{
		Name:       harness.Stem(saved.job.File),
		Search:     s.search,
		Exact:      exact,
		Faults:     storedSchedule(saved.job.Faults),
		Failures:   exact.Outcome.Symptoms(),
		Recurrence: saved.Recurrence,
		SeedTrial:  saved.huntTrial,
		NeedsMore: func(ctx context.Context, again *driver.Finding) string {
			return s.needsMore(ctx, saved, again.Detail.(*finding), e)
		},
	}
}

// needsMore returns the text for search.Rechecked.NeedsMore. again is a finding with the failure of saved, once minimized.
func (s *suite) needsMore(ctx context.Context, saved, again *finding, e effort) string {
	compare := func(j job, o *outcome) string {
		if saved.job.Stall == 0 && j.Stall > 0 {
			return fmt.Sprintf("minimized, it now needs delays of up to %v instead of none", j.Stall)
		}
		return search.MoreFaults(storedSchedule(saved.job.Faults), scheduleOf(o))
	}
	if saved.job.Faults == nil || e == describeOnly || again.outcome.whyNotStorable() != "" {
		return ""
	}
	more := compare(again.job, again.outcome)
	if more != "" && e != thoroughly { // the report has only removed faults, so a shorter one may do
		f := *again
		f.job.spellOutDisk(f.outcome)
		m, err := s.search.Minimize(ctx, editable(&f), f.outcome.symptom(), search.Limits{Budget: quickBudget, Keep: f.Recurrence})
		if err != nil {
			return ""
		}
		more = compare(jobOf(m.Best.Trial), outcomeOf(m.Best.Outcome))
	}
	if ctx.Err() != nil { // an unfinished search would overstate what the failure needs
		return ""
	}
	return more
}

// confirmFix returns nil if the failure of a repro is not found again. changed says what has changed since it was saved.
func (s *suite) confirmFix(ctx context.Context, f *finding, exact search.Run, k harness.Kept, changed string) error {
	budget := max(newTimeLimit(s.t).searchLeft(1, f.outcome.elapsed), 1) // 0 would mean no limit
	e := usualEffort()
	if *huntFlag > 0 {
		budget = min(budget, *huntFlag)
		e = thoroughly
	}
	saved := s.caseOf(f, exact, e)
	saved.Effort = search.Effort{Time: budget, Runs: s.request.Runs}
	saved.Fresh = s.freshSteps(f, f.stretching())
	saved.Hunt = s.search.From(1, f.huntTrial)
	saved.ExaminesExact = e == thoroughly
	c, err := s.driving(e, f.hunt.Varied).Confirm(ctx, saved)
	if err != nil {
		return fmt.Errorf("%w%s", err, indent(changed))
	}
	text := strings.TrimSpace(c.String() + "\n" + changed)
	switch {
	case c.Lead != nil && c.Lead.CutShort:
		return fmt.Errorf("%s\n%w", text, harness.ErrCutShort)
	case c.Lead != nil:
		return errors.New(text)
	case k.Recurrence == nil: // without the old rate, no number of runs could decide
		return errors.New(text + "\n" + s.searchAgain(k))
	case c.Answer == search.Inconclusive && (c.OutOfTime || s.request.Runs > 0):
		return errors.New(text + "\nto allow more runs, add -timeout 0, and leave out -sim.runs and -sim.hunt")
	case c.Answer == search.Inconclusive:
		return errors.New(text + "\n" + s.searchAgain(k))
	}
	s.notice(text)
	return nil
}

// storedSchedule is like scheduleOf, for the faults of a file.
func storedSchedule(stored []harness.Fault) sim.Schedule {
	var o outcome
	for _, f := range stored {
		o.Faults = append(o.Faults, injected{Stored: f})
	}
	return scheduleOf(&o)
}
