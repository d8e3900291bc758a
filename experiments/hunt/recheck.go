package hunt

import (
	"context"
	"slices"
	"strings"

	"lightcone/experiments/internal/origin"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/internal/search"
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

// Execute runs the steps of the recheck. If the context is canceled, the result is that of the runs so far.
func (r Recheck) Execute(ctx context.Context) (*search.Rechecked, error) {
	o := r.origin()
	if err := o.Recurrence.Validate(); err != nil {
		return nil, err
	}
	hunted := r.Run.Plan.Scenario
	if r.Repro.Hunt != nil {
		var err error
		if hunted, err = hunted.Anew(o.Set...); err != nil {
			return nil, err
		}
	}
	w, err := newWidening(hunted, o, r.Run, r.Watch, r.Workers)
	if err != nil {
		return nil, err
	}
	steps := w.allSteps()
	if r.Repro.Hunt == nil {
		steps = steps[:len(steps)-1]
	}
	for i := range steps {
		steps[i].Runs = steps[i].Runs.Each(r.applyCheck)
	}
	effort := r.Effort
	if effort.Usual == 0 && effort.Runs == 0 && !hunted.IsExternal() {
		effort.Usual = search.UsualRuns(ctx, steps[len(steps)-1])
	}
	return w.search.Recheck(ctx, o.Recurrence, steps, effort)
}

// origin returns the repro's hunt. A repro of a single run or of an earlier release names only the check that failed.
func (r Recheck) origin() *origin.Hunt {
	if r.Repro.Hunt != nil {
		return r.Repro.Hunt
	}
	o := &origin.Hunt{Recurrence: &search.Recurrence{Failure: search.Identity(r.Repro.Property)}}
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

// Inherit gives a new run of the same failure the repro's hunt, so that its own repro can confirm a fix too.
func (r Recheck) Inherit(o *scenario.Outcome, rechecked *search.Rechecked) {
	if r.Repro.Hunt == nil {
		return
	}
	inherited := *r.Repro.Hunt
	inherited.Check = r.Repro.Property
	inherited.Recurrence = rechecked.Successor(inherited.Recurrence)
	o.Hunt = &inherited
}

// InheritOther gives the run of a different failure the repro's hunt, so that its own repro names that failure.
func (r Recheck) InheritOther(o *scenario.Outcome, other search.OtherFailure) {
	inherited := *r.origin()
	inherited.Check = verdictWith(o.Verdicts, other.Symptom).Name
	inherited.Recurrence = &search.Recurrence{Failure: other.Identity}
	if r.Repro.Hunt != nil {
		o.Hunt = &inherited
	}
}

// CompareNeeds minimizes the run with which a failure was found again, and sets rechecked.NeedsMore if that run still needs much
// more than the repro's. An edit that only makes a bug harder to trigger then shows as such.
func (r Recheck) CompareNeeds(ctx context.Context, rechecked *search.Rechecked) {
	found := rechecked.Found
	if found == nil || r.Repro.Hunt == nil || r.Repro.Hunt.Liveness || r.Repro.Edits == nil || r.FailsAgain() {
		return
	}
	s := &search.Search{System: editing{runner{scenario.Execution{Watch: r.Watch}}}, Workers: r.Workers}
	m, err := s.Minimize(ctx, found.Trial, rechecked.FoundSymptom.String(), search.Limits{Keep: r.Repro.Hunt.Recurrence})
	if err == nil && ctx.Err() == nil { // an unfinished search would overstate what the failure needs
		rechecked.NeedsMore = search.MoreFaults(r.Run.Plan.Faults.Schedule(), m.Best.Outcome.Faults)
	}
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
