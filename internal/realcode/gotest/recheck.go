package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/sim"
)

// This file measures how often a failure recurs, and looks for it again after a change.

// suspect is the test of a repro. It implements search.System.
type suspect struct {
	s     *session
	p     *pkg
	repro *repro
}

// jobSettings holds the whole job of a trial.
type jobSettings struct {
	guest.Job
	exact bool // it is the repro's own run
}

func (jobSettings) Count() int                               { return 0 }
func (jobSettings) Simpler(search.Trial, int) []search.Trial { return nil }

func (suspect) Traits(search.Trial) search.Traits { return search.Traits{Startup: startupCost} }

// Run runs a trial's job. The detail of the result is the test's outcome, if it has passed or failed.
func (u suspect) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	settings := t.Settings.(jobSettings)
	// Today's probes may choose another pace than those that saved the repro. But if its failure is gone, the code may have
	// changed, and may no longer tolerate the saved pace.
	if settings.exact && settings.BusyTime > 0 {
		result, err := u.runIn(ctx, unit{s: u.s, p: u.p, asSaved: true}, settings.Job)
		if err != nil || u.failureIn(result) != nil {
			return result, err
		}
	}
	return u.runIn(ctx, unit{s: u.s, p: u.p}, settings.Job)
}

func (u suspect) runIn(ctx context.Context, tests unit, job guest.Job) (*search.Outcome, error) {
	whole, err := tests.runJob(ctx, job)
	if err != nil {
		return nil, err
	}
	all := whole.Detail.([]*outcome)
	i := slices.IndexFunc(all, func(o *outcome) bool {
		return o.test == u.repro.Test && (o.status == passed || o.status == failed && !o.inherited)
	})
	if i < 0 {
		return &search.Outcome{Untested: true}, nil
	}
	o := all[i]
	result := &search.Outcome{Digest: o.in.Digest, Events: whole.Events, Facts: o.in.factsOf(o.test), Detail: o}
	var symptoms []search.Symptom
	result.Complete = !o.cutOff
	for _, f := range o.failures() {
		symptoms = append(symptoms, f.asSymptom())
		result.Complete = result.Complete && f.goesOn
	}
	result.SetSymptoms(symptoms...)
	return result, nil
}

// failureIn returns the repro's failure if a run has it, and otherwise nil.
func (u suspect) failureIn(run *search.Outcome) *outcome {
	t := u.repro.target()
	symptom, found := run.Find(t.identity)
	if !found {
		return nil
	}
	t.identity = symptom.Identity()
	return t.in(run.Detail.(*outcome))
}

func (u suspect) search() *search.Search { return &search.Search{System: u, Workers: u.s.Workers} }

// trials adapts a function that returns the job of a seed.
func trials(job func(seed uint64) guest.Job) func(uint64) (search.Trial, error) {
	return func(seed uint64) (search.Trial, error) {
		return search.Trial{Seed: seed, Settings: jobSettings{Job: job(seed)}}, nil
	}
}

func (u suspect) job(seed uint64, tests []string) guest.Job {
	return unit{s: u.s, p: u.p, tests: tests, ordered: u.repro.Run.Ordered}.job(seed)
}

func (u suspect) inSurvey(seed uint64) guest.Job { return u.job(seed, u.repro.Survey.Only) }

func (u suspect) withSettings(seed uint64) guest.Job {
	saved := u.repro.Run
	job := u.job(seed, saved.Only)
	job.Calendar = cmp.Or(saved.Calendar, job.Calendar)
	job.Skip = saved.Skip
	job.Strategy = saved.Strategy
	job.WakeTime = saved.WakeTime
	job.Streams = saved.Streams
	return job
}

func (u suspect) withScript(seed uint64) guest.Job {
	job := u.withSettings(seed)
	job.Script = u.repro.Run.Script
	job.BusyTime = u.repro.Run.BusyTime
	return job
}

// withDelays is like withScript, but every second seed makes the delays up to twice as long. Minimizing has cut them to just
// what the old timeouts needed.
func (u suspect) withDelays(seed uint64) guest.Job {
	job := u.withScript(seed)
	if seed%2 == 0 {
		r := sim.NewRand(seed, sim.ForStudy, forStretch)
		percent := time.Duration(1 + r.IntN(100))
		script := slices.Clone(*job.Script)
		for i := range script {
			script[i].Delay += script[i].Delay * percent / 100
		}
		job.Script = &script
	}
	return job
}

func (u suspect) freshSteps() (steps []search.Step) {
	if u.repro.Run.Script != nil {
		runs := u.search().From(2*search.FirstFreshSeed, trials(u.withDelays)) // with shared seeds, the steps would not be independent
		steps = append(steps, search.Step{Kind: search.SameDelays, Runs: runs})
	}
	return append(steps, search.Step{Kind: search.SameSettings, Runs: u.search().Fresh(trials(u.withSettings))})
}

// measure adds the rates of fresh seeds to the repro, and returns the part of a summary that compares their logs.
func (u suspect) measure(ctx context.Context) string {
	ctx, cancel := u.s.withTimeLimit(ctx, measuringTime)
	defer cancel()
	s := u.search()
	s.Notice = func(r search.Run) { u.p.records[u.repro.Test].notice(r.Outcome.Detail.(*outcome)) }
	clues, err := s.Measure(ctx, &u.repro.Recurrence, nil, u.freshSteps(), search.Reruns(search.DefaultReruns))
	if err != nil {
		return "Not tried with fresh seeds: " + err.Error()
	}
	// The effects are blocked goroutines, whose stacks the report has.
	return search.EvidenceText(filter(clues, func(c search.Clue) bool { return c.Kind != search.Effect }))
}

// recheckTime is the real time for confirming a fix, unless Options.Hunt or Options.Budget sets it.
const recheckTime = 10 * time.Minute

// replay runs a repro and, if the build has changed, looks for its failure in widening steps.
func (s *session) replay(ctx context.Context, r *repro) (sim.Verdict, error) {
	p := s.packages[0]
	if p.buildError != "" {
		return sim.Undecided, fmt.Errorf("cannot build %s:\n%s", p.importPath, p.buildError)
	}
	// The failure may need the other tests of its process, so a run without one of them would pass without a fix.
	for _, name := range append([]string{r.Test}, r.Run.Only...) {
		if top := topOf(name); !p.hasTests() || top != startup && !slices.Contains(p.tests, top) {
			return sim.Undecided, fmt.Errorf("%s: %s has no test %s; if it was renamed, edit the file", s.Repro, p.importPath, top)
		}
	}
	if r.Test == startup && !slices.Contains(p.tests, startup) { // the setup no longer fails, so listTests has not chosen it
		p.tests = []string{startup}
		p.onlySetup = true
	}
	if s.Hunt > 0 || s.Budget == 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, cmp.Or(s.Hunt, recheckTime))
		defer cancel()
	}
	p.record(p, r.Test) // for the failures that turn up
	u := suspect{s: s, p: p, repro: r}
	if r.change(p) != "" {
		s.print(r.change(p) + " since the repro was saved.\n")
	}
	exact := search.Trial{Seed: r.Run.Seed, Settings: jobSettings{Job: u.withScript(r.Run.Seed), exact: true}}
	run, err := u.Run(ctx, exact)
	switch {
	case ctx.Err() != nil:
		s.print("undecided: the run did not end in time\n" + moreTime)
		return sim.Undecided, nil
	case err != nil:
		return sim.Undecided, err
	case r.change(p) == "":
		return u.replayExactly(ctx, run)
	}
	return u.confirm(ctx, search.Run{Trial: exact, Outcome: run})
}

const moreTime = "To allow more runs, raise --hunt or --budget.\n"

// replayExactly reports the run of a repro with the build that saved it.
func (u suspect) replayExactly(ctx context.Context, run *search.Outcome) (sim.Verdict, error) {
	failure := u.failureIn(run)
	if failure == nil || failure.in.digest() != u.repro.Run.Digest {
		u.s.print("nondeterminism: the build is the same, but the run differs from the saved one\n" + whyNondeterministic)
		return sim.Nondeterminism, nil
	}
	u.s.print("The build is the same, and so is the failure.\n")
	seen := u.repro.identities()
	again := u.again(&driver.Finding{Name: u.stem() + "-again", Recurrence: &u.repro.Recurrence}, failure)
	u.s.print(again.report(ctx))
	u.reportSightings(ctx, seen)
	return sim.Violation, nil
}

// groupOf returns a group for some runs with the repro's failure.
func (u suspect) groupOf(failures ...*outcome) *group {
	t := u.repro.target()
	t.identity = failures[0].identity
	failures = filter(failures, func(o *outcome) bool { return o.identity == t.identity })
	slices.SortStableFunc(failures, compareFailures)
	return &group{target: t, candidates: candidatesOf(failures)}
}

// staleReplays warns of each test that passes with the one seed, although another build has saved a failure of that seed.
func (s *session) staleReplays() (text string) {
	if s.Runs != 1 {
		return ""
	}
	for _, p := range s.packages {
		for _, r := range p.sorted() {
			file := s.filesOf(p, r.name, s.FirstSeed) + ".json"
			if saved, err := readRepro(file); err == nil && r.class() == passes && saved.change(p) != "" {
				text += fmt.Sprintf("%s since %s failed, so one seed proves nothing.\n%s\n", saved.change(p), s.title(r), s.confirmLine(file))
			}
		}
	}
	return text
}
