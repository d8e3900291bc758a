package clustertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/internal/harness"
	"lightcone/internal/search"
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
		s.search().WithFaultsOf(minimized),
		{Kind: search.SameSettings, Runs: s.search().Fresh(sameSettings)},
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

func (s *suite) failingSeeds(f *finding) []search.Step {
	if len(f.recurrence.Seeds) == 0 {
		return nil
	}
	return []search.Step{{Kind: search.FailingSeeds, Runs: s.search().Listed(f.recurrence.Seeds, f.huntTrial)}}
}

// measure records how often a minimized finding recurs. first is its run before minimizing.
func (s *suite) measure(ctx context.Context, f *finding, first *outcome, e effort) error {
	if f.outcome.CutShort {
		f.hunt.Until = f.outcome.Now
	}
	if n := len(first.Faults); n > 0 && timingOf(first) == search.Free {
		f.hunt.LastFault = first.Faults[n-1].Stored.At
	}
	if saved := s.savedRecurrence(f); saved != nil {
		f.recurrence = saved
		return nil
	}
	reruns := search.DefaultReruns
	if e != thoroughly { // a test with few seeds has slow ones
		reruns = min(reruns, cmp.Or(s.request.Runs, s.runs))
	}
	steps := s.freshSteps(f, f.stretching())
	clues, err := s.search().Measure(ctx, f.recurrence, factsOf(f.job, f.outcome), steps, reruns)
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
	f := &finding{job: j, outcome: o, recurrence: k.Recurrence, hunt: k.Hunt}
	if k.Recurrence == nil {
		f.recurrence = &search.Recurrence{Failure: search.Identity(k.Symptom), Seeds: []uint64{k.Seed}}
		f.hunt.Varied = j.Swarm || j.Strategy != nil
	}
	return f
}

// successor returns the finding for another run with a saved finding's failure.
func (f *finding) successor(j job, o *outcome) *finding {
	next := findingOf(j, o, search.Identity(f.recurrence.Failure))
	next.recurrence = f.recurrence.ForAnotherRun()
	next.hunt = harness.Hunt{Varied: f.hunt.Varied}
	return next
}

// reportAgain reports the run in which a recheck has found a saved failure.
func (s *suite) reportAgain(ctx context.Context, saved *finding, c *search.Rechecked, e effort) error {
	f := saved.successor(jobOf(c.Found.Trial), outcomeOf(c.Found.Outcome))
	f.job.File = ""
	f.name = saved.stem() + "-again"
	report := s.report(ctx, f, e)
	c.NeedsMore = s.needsMore(ctx, saved, f, e)
	return fmt.Errorf("%v%w", c, report)
}

// needsMore returns the text for search.Rechecked.NeedsMore. again is a finding with the failure of saved, after its report.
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
		m, err := s.search().Minimize(ctx, editable(&f), f.outcome.symptom(), search.Limits{Budget: quickBudget, Keep: f.recurrence})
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

// stem returns the name of a saved finding's file, without its folder and extension.
func (f *finding) stem() string { return strings.TrimSuffix(filepath.Base(f.job.File), ".json") }

// recheckKept looks for the failure of a kept case whose exact run passes. The test's own seeds take the place of the hunt.
func (s *suite) recheckKept(ctx context.Context, f *finding) error {
	s.t.Helper()
	// Stretched faults may exceed what correct code tolerates, and would then fail every go test.
	steps := slices.Concat(s.failingSeeds(f), s.freshSteps(f, search.Rigid))
	c, err := s.triage.RecheckKept(ctx, f.recurrence, steps)
	if c == nil {
		return err
	}
	return s.reportAgain(ctx, f, c, usualEffort())
}

// recheck looks in widening steps for the failure of a repro whose exact run no longer has it. It returns an error if the
// failure is still there.
func (s *suite) recheck(ctx context.Context, f *finding) (*search.Rechecked, error) {
	exact := func(uint64) (search.Trial, error) { return trialOf(f.job), nil }
	steps := slices.Concat(
		[]search.Step{{Kind: search.ExactRun, Runs: s.search().Listed([]uint64{f.job.Seed}, exact)}},
		s.failingSeeds(f),
		s.freshSteps(f, f.stretching()),
		[]search.Step{{Kind: search.WholeHunt, Runs: s.search().From(1, f.huntTrial)}},
	)
	limit := newTimeLimit(s.t)
	budget := max(limit.searchLeft(1, f.outcome.elapsed), 1) // 0 would mean no limit
	e := usualEffort()
	if *huntFlag > 0 {
		budget = min(budget, *huntFlag)
		e = thoroughly
	}
	c, err := s.search().Recheck(ctx, f.recurrence, steps, search.Effort{
		Time:     budget,
		Runs:     s.request.Runs,
		Progress: s.rechecking(),
	})
	if err != nil || c.Found == nil {
		return c, err
	}
	minimizing, stop := limit.minimizing(ctx, 1, outcomeOf(c.Found.Outcome).elapsed)
	defer stop()
	f.recurrence = c.Successor(f.recurrence)
	return c, s.reportAgain(minimizing, f, c, e)
}

// rechecking returns a function that shows the progress of a recheck.
func (s *suite) rechecking() func(search.Progress) {
	shown := time.Now()
	return func(p search.Progress) {
		if p.Done == 0 || time.Since(shown) >= progressEvery {
			shown = time.Now()
			s.progress("%v", p)
		}
	}
}

// confirmFix returns nil if the failure of a repro is not found again. changed says what has changed since it was saved.
func (s *suite) confirmFix(ctx context.Context, f *finding, k harness.Kept, changed string) error {
	c, err := s.recheck(ctx, f)
	if err != nil {
		return fmt.Errorf("%w%s", err, indent(changed))
	}
	text := c.String() + s.saveOthers(f, c) + changed
	switch {
	case k.Recurrence == nil: // no number of runs could decide, and such a repro has always passed
		text += "\n" + s.searchAgain(k)
	case c.Answer == search.Inconclusive && (c.OutOfTime || s.request.Runs > 0):
		return errors.New(text + "\nto allow more runs, add -timeout 0, and leave out -sim.runs and -sim.hunt")
	case c.Answer == search.Inconclusive:
		return errors.New(text + "\n" + s.searchAgain(k))
	}
	s.notice(text)
	return nil
}

// saveOthers writes a repro of each different failure that a recheck has found, and returns the lines that name them.
func (s *suite) saveOthers(saved *finding, c *search.Rechecked) (text string) {
	for i, other := range c.Others {
		f := findingOf(jobOf(other.First.Trial), outcomeOf(other.First.Outcome), other.Identity)
		f.name = fmt.Sprintf("%s-other-%d", saved.stem(), i+1)
		text += fmt.Sprintf("repro of %s: %s\n", other.Identity, s.saveAsItIs(f))
	}
	return text
}

// storedSchedule is like scheduleOf, for the faults of a file.
func storedSchedule(stored []harness.Fault) sim.Schedule {
	var o outcome
	for _, f := range stored {
		o.Faults = append(o.Faults, injected{Stored: f})
	}
	return scheduleOf(&o)
}
