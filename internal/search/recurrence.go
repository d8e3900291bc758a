package search

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lightcone/sim"
)

// Recurrence says how to recognize a failure, and how often it recurred. A repro stores it, to confirm a fix later.
type Recurrence struct {
	Failure string `yaml:"failure" json:"failure" jsonschema:"required"` // its identity
	// These tell the failure from another one with the same identity, and are empty if none was seen.
	Needs   Class    `yaml:"needs" json:"needs,omitempty"`
	Effect  string   `yaml:"effect" json:"effect,omitempty"`
	With    []string `yaml:"with" json:"with,omitempty"`       // see Distinction
	Without []string `yaml:"without" json:"without,omitempty"` // see Distinction

	Related   []string `yaml:"related" json:"related,omitempty"`     // other symptoms that seem to have the same cause
	Others    []string `yaml:"others" json:"others,omitempty"`       // the other failures that the code had
	Situation []string `yaml:"situation" json:"situation,omitempty"` // the milestones that all failing runs reached
	Seeds     []uint64 `yaml:"seeds" json:"seeds,omitempty"`         // the first few that failed in the hunt
	Rates     []Rate   `yaml:"rates" json:"rates,omitempty"`

	OtherRates []OtherRate `yaml:"other_rates" json:"other_rates,omitempty"`
}

// OtherRate counts the runs of a step that had another failure.
type OtherRate struct {
	Step    StepKind `yaml:"step" json:"step" jsonschema:"required"`
	Failure string   `yaml:"failure" json:"failure" jsonschema:"required"`
	Failed  int      `yaml:"failed" json:"failed" jsonschema:"required,minimum=0"`
}

// Rate counts the runs of a step.
type Rate struct {
	Step    StepKind `yaml:"step" json:"step" jsonschema:"required"`
	Runs    int      `yaml:"runs" json:"runs" jsonschema:"required"`
	Failed  int      `yaml:"failed" json:"failed" jsonschema:"required"`
	Reached int      `yaml:"reached" json:"reached,omitempty"` // the runs that reached the situation, if they were counted
	Other   int      `yaml:"other" json:"other,omitempty"`     // the runs with only different failures; a hunt does not count them
}

// Validate reports every value that no measurement can give.
func (r *Recurrence) Validate() error {
	var errs []error
	if r.Failure == "" {
		errs = append(errs, errors.New("recurrence.failure is empty, want the failure's symptom"))
	}
	if needs := append(Classes(), NoFault); r.Needs != "" && !slices.Contains(needs, r.Needs) {
		errs = append(errs, fmt.Errorf("recurrence.needs is %q, want one of %q", r.Needs, needs))
	}
	steps := []StepKind{SameFaults, SameDelays, SameSettings, WholeHunt}
	for i, rate := range r.Rates {
		if !slices.Contains(steps, rate.Step) {
			errs = append(errs, fmt.Errorf("recurrence.rates[%d].step is %q, want one of %q", i, rate.Step, steps))
		}
		if min(rate.Failed, rate.Reached, rate.Other) < 0 || max(rate.Failed, rate.Reached, rate.Other) > rate.Runs {
			errs = append(errs, fmt.Errorf("recurrence.rates[%d] has %d runs, want failed, reached and other from 0 to that number", i, rate.Runs))
		}
	}
	return errors.Join(errs...)
}

func (r *Recurrence) rate(step StepKind) Rate {
	for _, rate := range r.Rates {
		if rate.Step == step {
			return rate
		}
	}
	return Rate{Step: step}
}

// IsRare reports whether the failure has recurred too seldom for its rate to be known. A recheck would then need many times
// the runs that were made so far.
func (r *Recurrence) IsRare() bool {
	const fewestFailures = 5
	failed := 0
	for _, rate := range r.Rates {
		failed += rate.Failed
	}
	return failed < fewestFailures
}

// Recurrence returns what a hunt with the given bugs and number of runs has shown about one of those bugs.
func (b *Bug) Recurrence(all []*Bug, runs int) *Recurrence {
	r := &Recurrence{Failure: b.Identity, With: b.With, Without: b.Without}
	r.Seeds = b.Seeds()[:min(len(b.Failures), listedSeeds)]
	for _, other := range all {
		if other == b {
			continue
		}
		r.SetApart(b, other.Identity, other.Needs, len(other.Failures))
		if b.isRelated(other) {
			r.Related = including(r.Related, other.Identity)
		}
	}
	if runs > 1 { // a single seed is usually chosen because it fails
		r.Rates = []Rate{{Step: WholeHunt, Runs: runs, Failed: len(b.Failures)}}
	}
	return r
}

// SetApart records that some runs of the hunt had another failure than the bug that r describes.
func (r *Recurrence) SetApart(b *Bug, identity string, needs Class, runs int) {
	r.addOther(WholeHunt, identity, runs)
	if identity == b.Identity && needs != b.Needs {
		r.Needs = b.Needs
		r.Effect = b.typicalEffect()
	}
}

func (r *Recurrence) addOther(step StepKind, identity string, runs int) {
	r.Others = including(r.Others, identity)
	i := slices.IndexFunc(r.OtherRates, func(o OtherRate) bool { return o.Step == step && o.Failure == identity })
	if i < 0 {
		i = len(r.OtherRates)
		r.OtherRates = append(r.OtherRates, OtherRate{Step: step, Failure: identity})
	}
	r.OtherRates[i].Failed += runs
}

// typicalEffect returns the bug's first clue if that is an effect which nearly all its runs have, or "".
func (b *Bug) typicalEffect() string {
	if len(b.Evidence) == 0 || b.Evidence[0].Kind != Effect || !b.Evidence[0].isTypical() {
		return ""
	}
	return b.Evidence[0].Text
}

// Clone returns a copy that [Search.Measure] can change.
func (r *Recurrence) Clone() *Recurrence {
	c := *r
	c.Others = slices.Clone(r.Others)
	c.Rates = slices.Clone(r.Rates)
	c.OtherRates = slices.Clone(r.OtherRates)
	return &c
}

func including(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// Recurs reports whether a run has the recorded failure. It may take another run to tell.
func (s *Search) Recurs(ctx context.Context, r *Recurrence, run Run) (bool, error) {
	o := run.Outcome
	symptom, found := r.Find(o)
	if !found || !(Distinction{r.With, r.Without}).Fits(o.Facts) {
		return false, nil
	}
	f := FailureOf(0, run, symptom)
	switch {
	case r.Needs == "":
		return true, nil
	case r.Needs == NoFault:
		return s.FailsWithout(ctx, f, Classes()...)
	case r.Effect != "" && !o.Facts.Has(Fact{Effect, r.Effect}):
		return false, nil
	}
	fails, err := s.FailsWithout(ctx, f, r.Needs)
	return !fails, err
}

// Find returns the run's symptom that has the recorded identity. The repro may have been written when less was masked, or
// before symptoms had causes. It does not stand for a cause that it lists as another failure.
func (r *Recurrence) Find(o *Outcome) (Symptom, bool) {
	s, found := o.Find(Identity(r.Failure))
	if identity := s.Identity(); found && identity != r.Failure && slices.Contains(r.Others, identity) {
		return Symptom{}, false
	}
	return s, found
}

// lookalikesIn counts the runs of a step that had a related failure, or the same identity for another reason. It returns -1 if
// the repro lists other failures without their counts.
func (r *Recurrence) lookalikesIn(step StepKind) (runs int) {
	if len(r.Others) > 0 && len(r.OtherRates) == 0 {
		return -1
	}
	for _, rate := range r.OtherRates {
		if rate.Step == step && (rate.Failure == r.Failure || slices.Contains(r.Related, rate.Failure)) {
			runs += rate.Failed
		}
	}
	return min(runs, r.rate(step).Runs-r.rate(step).Failed) // a run may have had several
}

// othersIn returns the failures of a run other than the recorded one. recurs is the result of [Search.Recurs].
func (r *Recurrence) othersIn(o *Outcome, recurs bool) []Symptom {
	own, _ := r.Find(o)
	return slices.DeleteFunc(slices.Clone(o.Symptoms()), func(s Symptom) bool {
		return s.Verdict == sim.Undecided || recurs && s == own // an undecided run says only what went unchecked
	})
}

// count adds a run to a rate.
func (r *Recurrence) count(rate *Rate, o *Outcome, recurs bool) {
	rate.Runs++
	others := r.othersIn(o, recurs)
	for _, other := range others {
		r.addOther(rate.Step, other.Identity(), 1)
	}
	if recurs {
		rate.Failed++
	} else if len(others) > 0 && rate.Step != WholeHunt {
		rate.Other++
	}
}

// reaches reports whether a run got as far as the failing runs did.
func (r *Recurrence) reaches(facts Facts) bool {
	return !slices.ContainsFunc(r.Situation, func(milestone string) bool { return !facts.Has(Fact{Milestone, milestone}) })
}

// DefaultReruns is the usual limit on the runs of each step of [Search.Measure].
const DefaultReruns = 60

// Budget limits [Search.Measure]. The run that reaches a limit on work still counts.
type Budget struct {
	Runs  int  // of each step
	Work  Work // of each step
	Total Work // of all steps together; 0 means no limit
}

// workOfStep returns the limit of the next step. It gets an equal share of what the earlier steps have left.
func (b Budget) workOfStep(used Work, stepsLeft int) Work {
	if b.Total == 0 {
		return b.Work
	}
	left := b.Total - min(used, b.Total)
	return min(b.Work, left/Work(stepsLeft))
}

// Reruns returns the usual budget for a number of runs. Only very long runs reach its limit on work.
func Reruns(runs int) Budget {
	const workPerRun = 250_000
	return Budget{Runs: runs, Work: Work(runs) * workPerRun}
}

// enoughRuns is the size of a step that nearly always has passing runs to compare with the failing ones.
const enoughRuns = 30

// Measure runs steps with fresh seeds, and records their rates in r. example describes the minimized run.
// The result compares the failing and the passing runs of those steps.
//
// If the context is canceled, the rates are those of the runs so far.
func (s *Search) Measure(ctx context.Context, r *Recurrence, example Facts, steps []Step, b Budget) ([]Clue, error) {
	const enoughFailures = 15 // gives a rate to within about a half
	var failing, passing Census
	facts := make([][]Facts, len(steps))
	rates := make([]Rate, len(steps))
	var used Work
	for i, step := range steps {
		rate := &rates[i]
		rate.Step = step.Kind
		limit := b.workOfStep(used, len(steps)-i)
		if b.Total > 0 && limit == 0 {
			continue
		}
		ctx, cancel := Share(ctx, 1/float64(len(steps)-i))
		defer cancel()
		var done Work
		for tried := range step.Runs(ctx, b.Runs) {
			recurs, err := s.triedRecurs(ctx, r, tried)
			if ctx.Err() != nil {
				break
			}
			if err != nil {
				return nil, err
			}
			o := tried.Outcome
			s.notice(tried.Run)
			r.count(rate, o, recurs)
			facts[i] = append(facts[i], o.Facts)
			if recurs {
				failing.Add(o.Facts)
			} else if o.Symptom == "" {
				passing.Add(o.Facts)
			}
			done += WorkOf(o)
			if done >= limit || rate.Failed >= enoughFailures && rate.Runs >= enoughRuns {
				break
			}
		}
		used += done
	}
	r.Situation = commonMilestones(example, &failing)
	for i, rate := range rates {
		for _, one := range facts[i] {
			if r.reaches(one) {
				rate.Reached++
			}
		}
		if rate.Runs > 0 {
			r.Rates = append(r.Rates, rate)
		}
	}
	if failing.Runs < 2 {
		return nil, nil
	}
	// Settings and faults would only tell the steps apart.
	for fact := range failing.with {
		if fact.Kind == Setting || fact.Kind == Fault {
			delete(failing.with, fact)
		}
	}
	return Evidence(r.Failure, &failing, &passing), nil
}

func (s *Search) triedRecurs(ctx context.Context, r *Recurrence, tried Tried) (bool, error) {
	if tried.Err != nil {
		return false, tried.Err
	}
	if tried.Mismatch != nil {
		return false, tried.Mismatch
	}
	return s.Recurs(ctx, r, tried.Run)
}

// commonMilestones returns the milestones of one run that all of some others share, sorted.
func commonMilestones(one Facts, others *Census) (texts []string) {
	for fact := range one {
		if fact.Kind == Milestone && others.with[fact] == others.Runs {
			texts = append(texts, fact.Text)
		}
	}
	slices.Sort(texts)
	return texts
}
