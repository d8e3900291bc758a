package hunt

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/release/origin"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Recheck looks for the failure of a repro in code or settings that have changed.
type Recheck struct {
	Repro   *scenario.Repro
	Run     *scenario.Outcome // the repro's run, as it is now
	Effort  search.Effort
	Watch   scenario.Watch // may be nil
	Workers int            // the number of concurrent runs; 0 means one per core
}

// Needed reports whether the repro has a failure that its run does not simply repeat.
func (r Recheck) Needed() bool {
	repeats := r.Repro.Compare(r.Run) == nil && r.FailsAgain()
	return r.Repro.Property != "" && !repeats && r.Run.Account.Unrepeatable == ""
}

// FailsAgain reports whether the run fails the repro's check, possibly among others.
func (r Recheck) FailsAgain() bool {
	return slices.ContainsFunc(r.Run.Verdicts, func(v result.Verdict) bool { return v.Name == r.Repro.Property && scenario.Failed(v.Verdict) })
}

func (r Recheck) savedCase(ctx context.Context) (c driver.Case, err error) {
	o := r.origin()
	if err := o.Recurrence.Validate(); err != nil {
		return c, err
	}
	hunted := r.Run.Plan.Scenario
	if r.Repro.Hunt != nil {
		if hunted, err = hunted.Anew(o.Set...); err != nil {
			return c, err
		}
	}
	w, err := newWidening(hunted, o, r.Run, Shrinker{Execution: scenario.Execution{Watch: r.Watch}, Workers: r.Workers})
	if err != nil {
		return c, err
	}
	c = driver.Case{Search: w.search, Exact: w.exact, Recurrence: o.Recurrence, Fresh: w.freshSteps(), Effort: r.Effort}
	if !w.hunt.guided() { // otherwise a seed alone does not describe a run
		c.SeedTrial = w.trialOfHunt
	}
	widest := c.Fresh[len(c.Fresh)-1]
	if r.Repro.Hunt != nil {
		widest = w.wholeHunt()
		c.Hunt = widest.Runs
	}
	c.Faults = r.Run.Plan.Faults.Schedule()
	r.applyCheck(c.Exact.Outcome)
	c.Inspect = r.applyCheck
	if c.Effort.Usual == 0 && c.Effort.Runs == 0 && !hunted.IsExternal() {
		c.Effort.Usual = search.UsualRuns(ctx, widest)
	}
	// A minimized run may be too short for the liveness checks that it was not saved for.
	for _, v := range r.Run.Verdicts {
		if v.Verdict >= sim.Violation || v.Name == r.Repro.Property && scenario.Failed(v.Verdict) {
			c.Failures = append(c.Failures, symptomOf(v))
		}
	}
	return c, nil
}

// Driver returns the steps with which the command and package hunttest confirm a fix or check a kept case. The list may be
// nil. The Detail of a finding is a *scenario.Outcome for the caller to save. Reporting it executes it again, with x.
func (r Recheck) Driver(ctx context.Context, list *known.List, x scenario.Execution) (*driver.Driver, driver.Case, error) {
	c, err := r.savedCase(ctx)
	c.NeedsMore = func(ctx context.Context, f *driver.Finding) string {
		return r.needsMore(ctx, f.Run, f.Symptom)
	}
	d := &driver.Driver{Name: r.Repro.Scenario, Triage: triage.New(c.Search, list, &known.Matches{}, triage.Limits{})}
	keep := func(f *driver.Finding, o scenario.Outcome) {
		r.inherit(&o, verdictWith(o.Verdicts, f.Symptom).Name, f.Recurrence)
		f.Detail = &o
	}
	d.Save = func(f *driver.Finding) { keep(f, *detailOf(f.Run.Outcome).Outcome) }
	d.Report = func(_ context.Context, f *driver.Finding) error {
		o, err := r.Rerun(search.Tried{Run: f.Run}, x)
		if err == nil {
			keep(f, *o)
		}
		return err
	}
	return d, c, err
}

// origin returns the repro's hunt. A repro of a single run or of an earlier release names only the check that failed.
func (r Recheck) origin() *origin.Hunt {
	if r.Repro.Hunt != nil {
		return r.Repro.Hunt
	}
	o := &origin.Hunt{Recurrence: &search.Recurrence{Failure: search.Identity(cmp.Or(r.Repro.Property, "none"))}}
	if r.Repro.Edits != nil { // a swarm may have chosen the settings
		o.Strain = int(swarm.Harsh)
	}
	return o
}

// applyCheck marks a run as untested if it lacks the repro's check, since removing a check fixes nothing. If the repro names
// only that check, the name becomes a symptom of the runs that fail it.
func (r Recheck) applyCheck(o *search.Outcome) {
	if o.Detail == nil {
		return
	}
	name := r.Repro.Property
	verdicts := detailOf(o).Verdicts
	i := slices.IndexFunc(verdicts, func(v result.Verdict) bool { return v.Name == name })
	switch {
	case i < 0 && r.isListedIfPassed(name):
		o.Untested = true
	case i >= 0 && verdicts[i].Verdict == sim.Pass && o.Complete: // it does not matter that another check is undecided
		o.Untested = isIdle(detailOf(o).Outcome)
	case i >= 0 && r.Repro.Hunt == nil && verdicts[i].Verdict >= sim.Liveness:
		o.Aliases = append(o.Aliases, name)
	}
}

// isListedIfPassed reports whether every run with a check has a verdict for it. Some checks have one only if they fail.
func (r Recheck) isListedIfPassed(name string) bool {
	if _, isHistoryCheck := check.Find(name); isHistoryCheck {
		return true
	}
	return !r.Run.Plan.Scenario.IsExternal() && name != "run" && name != scenario.CheckFaults
}

// Rerun executes a failing run of the recheck again, so that it can be saved.
func (r Recheck) Rerun(run search.Tried, x scenario.Execution) (*scenario.Outcome, error) {
	p, err := detailOf(run.Outcome).Plan.Again()
	if err != nil {
		return nil, err
	}
	return p.Execute(x)
}

func (r Recheck) inherit(o *scenario.Outcome, check string, recurrence *search.Recurrence) {
	if r.Repro.Hunt != nil {
		o.Hunt = new(*r.Repro.Hunt)
		o.Hunt.Check = check
		o.Hunt.Recurrence = recurrence
	}
}

func (r Recheck) needsMore(ctx context.Context, found search.Run, symptom search.Symptom) string {
	if r.Repro.Hunt == nil || r.Repro.Hunt.Liveness || r.Repro.Edits == nil || r.FailsAgain() {
		return ""
	}
	s := &search.Search{System: editing{runner{x: scenario.Execution{Watch: r.Watch}}}, Workers: r.Workers}
	m, err := s.Minimize(ctx, found.Trial, symptom.String(), search.Limits{Keep: r.Repro.Hunt.Recurrence})
	if err != nil || ctx.Err() != nil { // an unfinished search would overstate what the failure needs
		return ""
	}
	return search.MoreFaults(r.Run.Plan.Faults.Schedule(), m.Best.Outcome.Faults)
}

// Override adds overrides to a repro, for its own run and for all steps of a recheck.
func Override(r *scenario.Repro, sets ...string) {
	for _, set := range sets {
		key, _, _ := strings.Cut(set, "=")
		isReplaced := func(other string) bool { return strings.HasPrefix(other, key+"=") && !strings.HasSuffix(key, "[]") }
		r.Set = append(slices.DeleteFunc(r.Set, isReplaced), set)
		if r.Hunt != nil {
			r.Hunt.Set = append(slices.DeleteFunc(r.Hunt.Set, isReplaced), set)
			r.Hunt.Sampled = slices.DeleteFunc(r.Hunt.Sampled, isReplaced)
		}
	}
}
