package search

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"lightcone/internal/search/pool"
)

// Answer says whether a failure is still there after a change.
type Answer string

// The answers.
const (
	NotFoundAgain Answer = "not found again"
	StillFailing  Answer = "still failing"
	Inconclusive  Answer = "undecided"
)

// Rechecked is the result of looking for a failure again.
type Rechecked struct {
	Answer Answer         `json:"answer"`
	Reason string         `json:"reason,omitempty"` // why the answer is Inconclusive
	Steps  []StepResult   `json:"steps"`
	Others []OtherFailure `json:"other_failures,omitempty"`
	// Skipped has the old rates of the steps that were left out, since they never had the failure.
	Skipped []Rate `json:"skipped,omitempty"`
	// NeededRuns is a value of Effort.Runs that allows a verdict, if the failure was too rare for these runs. Otherwise it is 0.
	NeededRuns int `json:"-"`

	// NeedsMore says what a failure that remains needs now, if that is much more than before. The caller fills it in.
	NeedsMore string `json:"needs_more,omitempty"`

	Found        *Tried  `json:"-"` // the first run with the failure, in the last step that has one
	FoundSymptom Symptom `json:"-"` // in that run, which may have others
	OutOfTime    bool    `json:"-"` // the budget or an interrupt has cut a step short
}

// StepResult compares the runs of a step before and after the change.
type StepResult struct {
	Before Rate `json:"before"`
	Now    Rate `json:"now"`
	// Untested counts the runs that failed in another way, or could not be checked. They say nothing about the failure.
	Untested int `json:"untested"`

	newFailures int // runs with a failure that the old code did not show
	lookalikes  int // runs with a related failure, or with the same identity for another reason
	planned     int

	oldLookalikes int // such runs before the change; -1 if the repro does not say
}

// OtherFailure is a different failure that has turned up.
type OtherFailure struct {
	Identity string `json:"failure"`
	Runs     int    `json:"runs"`
	New      bool   `json:"new"`               // it was not seen before the change
	Safety   bool   `json:"safety,omitempty"`  // it is no mere liveness failure
	Related  bool   `json:"related,omitempty"` // the hunt has suggested that it shares the cause
	// Before and Now count it in the steps that have a rate. Before is zero if the repro does not have the counts.
	Before Count `json:"before,omitzero"`
	Now    Count `json:"now,omitzero"`

	// These describe the first run that has it.
	Seed    uint64 `json:"seed"`
	Message string `json:"message"`

	Regression bool   `json:"regression,omitempty"` // it is new, and keeps the code from passing
	Repro      string `json:"-"`                    // the caller fills it in

	First   Tried   `json:"-"`
	Symptom Symptom `json:"-"` // in that run

	byStep map[StepKind]int
}

// InExactRun reports whether the saved run itself now has the failure.
func (f OtherFailure) InExactRun() bool { return f.byStep[ExactRun] > 0 }

// Count is the number of failures in some runs.
type Count struct {
	Failed int `json:"failed"`
	Runs   int `json:"runs"`
}

// Effort limits [Search.Recheck].
type Effort struct {
	Time time.Duration // real time for all steps; 0 means no limit
	Runs int           // for each step; 0 means as many as its rate calls for
	// Usual is the most runs that a step takes unless the verdict needs more. Zero means 2,000, which suits slow runs.
	Usual int
	// Progress is called before each run. It may be nil.
	Progress func(Progress)
	// Unknown returns the failures of a run that are not known. Only those count. If it is nil, all do.
	Unknown func(context.Context, Run) ([]Symptom, error)
}

// Progress says how far a recheck has come.
type Progress struct {
	Step          string // whose turn it is
	Done, Planned int    // the runs of that step

	// SoFar returns the result if the recheck ended now. It must be called before Effort.Progress returns.
	SoFar func() *Rechecked
}

func (p Progress) String() string {
	return fmt.Sprintf("trying %s: %d of %d runs", p.Step, p.Done, p.Planned)
}

// The statistics of a recheck.
const (
	significance = 0.05
	// A step runs until it would have caught a half fix that leaves halfFix of the old rate.
	halfFix = 0.1
	// A fix is confirmed only if the runs rule out minRuledOut of the old rate.
	minRuledOut = 0.5
	// A fix is confirmed only if each wide step has had minWideRuns clean runs.
	minWideRuns = 20

	fewestRuns = 60
	usualRuns  = 2000 // see Effort.Usual
)

// Recheck looks for a recorded failure in changed code. It first repeats the runs that failed. The steps with fresh seeds then
// take turns, until one finds the failure. If the context is canceled, the result is that of the runs so far.
func (s *Search) Recheck(ctx context.Context, r *Recurrence, steps []Step, e Effort) (*Rechecked, error) {
	if e.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, e.Time)
		defer cancel()
	}
	c := &rechecker{Search: s, recorded: r, effort: e}
	steps, c.Skipped = r.informative(steps)
	err := c.runSteps(withWorkers(ctx, pool.Size(s.Workers)), steps)
	if ctx.Err() != nil {
		c.OutOfTime = true
	} else if err != nil {
		return nil, err
	}
	return c.result(), nil
}

// informative returns the steps without those that never had the failure before the change. Such a step passes with or
// without a fix, and would only take time from the others. If no step had the failure, all remain.
func (r *Recurrence) informative(steps []Step) (kept []Step, skipped []Rate) {
	if !slices.ContainsFunc(r.Rates, func(rate Rate) bool { return rate.Failed > 0 && rate.Step.isWide() }) {
		return steps, nil
	}
	for _, step := range steps {
		if before := r.rate(step.Kind); before.Runs > 0 && before.Failed == 0 {
			skipped = append(skipped, before)
		} else {
			kept = append(kept, step)
		}
	}
	return kept, skipped
}

// rechecker fills in a Rechecked.
type rechecker struct {
	Rechecked
	*Search
	recorded *Recurrence
	effort   Effort
	clean    Census // the runs without a failure, in the steps that count how many reach the situation
}

// runningStep is a step that may have further runs.
type runningStep struct {
	*StepResult
	next func() (Tried, bool)
}

// turnRuns is the length of a step's turn.
const turnRuns = 5

func (c *rechecker) runSteps(ctx context.Context, steps []Step) error {
	ctx, cancel := context.WithCancel(ctx)
	c.Steps = make([]StepResult, len(steps))
	var listed, samples []runningStep
	for i, step := range steps {
		c.Steps[i] = StepResult{Before: c.recorded.rate(step.Kind), Now: Rate{Step: step.Kind}, planned: c.plannedRuns(step.Kind)}
		c.Steps[i].oldLookalikes = c.recorded.lookalikesIn(step.Kind)
		most := c.Steps[i].planned
		if i == len(steps)-1 && step.Kind.isSample() { // the last step may have to make up for the others
			most = cmp.Or(c.effort.Runs, math.MaxInt32)
		}
		next, stop := iter.Pull(step.Runs(ctx, most))
		defer stop()
		if step.Kind.isSample() {
			samples = append(samples, runningStep{&c.Steps[i], next})
		} else {
			listed = append(listed, runningStep{&c.Steps[i], next})
		}
	}
	defer cancel() // before the steps wait for their runs in flight

	for _, step := range listed {
		step.Before.Runs = step.planned
		step.Before.Failed = step.planned
		if err := c.turn(ctx, step, step.planned); err != nil || c.Found != nil && step.Now.Step == ExactRun {
			return err
		}
	}
	if err := c.takeTurns(ctx, samples); err != nil || c.Found != nil || len(samples) == 0 {
		return err
	}
	last := samples[len(samples)-1]
	last.planned += c.missingRuns(*last.StepResult)
	return c.turn(ctx, last, last.planned)
}

// takeTurns executes the planned runs of some steps. Once the failure has been found, only one step goes on, to tell how often
// the failure now occurs.
func (c *rechecker) takeTurns(ctx context.Context, steps []runningStep) error {
	isPending := func(step runningStep) bool { return step.Now.Runs < step.planned }
	for i := 0; slices.ContainsFunc(steps, isPending); i = (i + 1) % len(steps) {
		if err := c.turn(ctx, steps[i], turnRuns); err != nil {
			return err
		}
		if c.Found != nil {
			return c.turn(ctx, steps[i], steps[i].planned)
		}
	}
	return nil
}

// turn executes up to some number of a step's planned runs.
func (c *rechecker) turn(ctx context.Context, step runningStep, runs int) error {
	const enoughFailures = 10
	for range min(runs, step.planned-step.Now.Runs) {
		if c.Found != nil && (step.Now.Runs >= fewestRuns || step.Now.Failed >= enoughFailures) {
			break
		}
		if c.effort.Progress != nil {
			c.effort.Progress(Progress{Step: step.Now.Step.label(), Done: step.Now.Runs, Planned: step.planned, SoFar: c.soFar})
		}
		tried, ok := step.next()
		if !ok { // the step has no further runs
			step.planned = step.Now.Runs
			return ctx.Err()
		}
		if tried.Err == nil && c.effort.Unknown != nil {
			unknown, err := c.effort.Unknown(ctx, tried.Run)
			if err != nil {
				return err
			}
			tried.Outcome = tried.Outcome.keeping(unknown)
		}
		recurs, err := c.triedRecurs(ctx, c.recorded, tried)
		if err != nil {
			return err
		}
		c.count(step.StepResult, tried, recurs)
	}
	return nil
}

func (c *rechecker) plannedRuns(kind StepKind) int {
	before := c.recorded.rate(kind)
	var runs int
	switch {
	case kind == ExactRun:
		runs = 1
	case kind == FailingSeeds:
		runs = len(c.recorded.Seeds)
	case before.Failed == 0 && kind == WholeHunt:
		runs = 5 * fewestRuns
	case before.Failed == 0:
		runs = fewestRuns
	default:
		runs = min(runsFor(before, halfFix, significance), cmp.Or(c.effort.Usual, usualRuns))
		runs = max(runs, fewestRuns, before.Runs)
	}
	return min(runs, cmp.Or(c.effort.Runs, runs))
}

// missingRuns returns how many more runs a step needs for all steps together to allow a verdict.
func (c *rechecker) missingRuns(step StepResult) int {
	all := c.missChance(minRuledOut)
	if step.Before.Failed == 0 || all <= significance {
		return 0
	}
	ofOthers := all / missChance(step.Before, step.tested(), minRuledOut)
	needed := 2 * runsFor(step.Before, minRuledOut, significance/ofOthers) // some runs will be untested
	return max(needed-step.Now.Runs, 0)
}

func (c *rechecker) count(result *StepResult, tried Tried, recurs bool) {
	o := tried.Outcome
	result.Now.Runs++
	if result.Before.Reached > 0 && c.recorded.reaches(o.Facts) {
		result.Now.Reached++
	}
	others := c.recorded.othersIn(o, recurs)
	var hasNew, hasLookalike bool
	for _, symptom := range others {
		other := c.addOther(result.Now.Step, tried, symptom)
		hasNew = hasNew || other.New
		hasLookalike = hasLookalike || other.Related
	}
	if recurs {
		result.Now.Failed++
		if result.Now.Failed == 1 {
			c.Found = &tried
			c.FoundSymptom, _ = c.recorded.Find(o)
		}
		return
	}

	_, hasIdentity := c.recorded.Find(o)
	if len(others) > 0 {
		result.Now.Other++
	} else if result.Before.Reached > 0 {
		c.clean.Add(o.Facts)
	}
	if hasNew {
		result.newFailures++
	}
	if hasLookalike || hasIdentity {
		result.lookalikes++
	}
	// Another failure may have hidden this one, by ending the run or by failing the same check.
	if o.Untested || hasIdentity || o.Symptom != "" && !o.Complete {
		result.Untested++
	}
}

func (c *rechecker) addOther(step StepKind, tried Tried, s Symptom) OtherFailure {
	identity := s.Identity()
	i := slices.IndexFunc(c.Others, func(f OtherFailure) bool { return f.Identity == identity })
	if i < 0 {
		i = len(c.Others)
		names := func(recorded string) bool { return s.isCalled(Identity(recorded)) }
		f := OtherFailure{Identity: identity, Safety: s.IsSafety(), First: tried, Symptom: s, byStep: map[StepKind]int{}}
		f.Seed = tried.Seed
		f.Message = s.Message
		f.Related = slices.ContainsFunc(c.recorded.Related, names)
		f.New = !f.Related && !slices.ContainsFunc(c.recorded.Others, names)
		f.Regression = f.IsUrgent()
		c.Others = append(c.Others, f)
	}
	c.Others[i].Runs++
	c.Others[i].byStep[step]++
	return c.Others[i]
}
