package search

import (
	"maps"
	"math"
	"slices"
	"sort"
	"strconv"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Verdict returns the verdict on the changed code. It passes only if the failure is gone, and the edit has brought no other.
func (c *Rechecked) Verdict() sim.Verdict {
	switch {
	case c.Answer == StillFailing || c.hasRegression():
		return sim.Violation
	case c.Answer == Inconclusive:
		return sim.Undecided
	}
	return sim.Pass
}

func (c *Rechecked) hasRegression() bool {
	return slices.ContainsFunc(c.Others, func(f OtherFailure) bool { return f.Regression })
}

// result returns a copy of the counts so far, with the answer that they give.
func (c *rechecker) result() *Rechecked {
	r := c.Rechecked
	r.Steps = slices.DeleteFunc(slices.Clone(c.Steps), func(step StepResult) bool { return step.Now.Runs == 0 })
	r.Others = slices.Clone(c.Others)
	for i := range r.Others {
		r.Others[i].compare(r.Steps, c.recorded)
	}
	r.Answer = StillFailing
	if c.Found == nil {
		r.Answer = NotFoundAgain
		r.Reason = c.doubt()
	}
	if r.Reason != "" {
		r.Answer = Inconclusive
	}
	if r.Reason == tooRare {
		r.NeededRuns = c.neededRuns()
	}
	return &r
}

const tooRare = "the failure was too rare for this number of runs"

// neededRuns returns the value of Rechecked.NeededRuns. Only the last step makes up for the others, so it is 0 if that step
// never had the failure.
func (c *rechecker) neededRuns() int {
	last := c.Steps[len(c.Steps)-1]
	if !last.Now.Step.isSample() || last.Before.Failed == 0 {
		return 0
	}
	ofOthers := c.missChance(minRuledOut) / missChance(last.Before, last.tested(), minRuledOut)
	runs := float64(runsFor(last.Before, minRuledOut, significance/ofOthers))
	if last.tested() > 0 { // the same share of the further runs will be untested
		runs *= float64(last.Now.Runs) / float64(last.tested())
	}
	return roundedUp(runs)
}

// RunsToConfirm estimates how many runs of each step would confirm a fix. It returns 0 if the failure has never recurred.
func (r *Recurrence) RunsToConfirm() int {
	if !slices.ContainsFunc(r.Rates, func(rate Rate) bool { return rate.Failed > 0 }) {
		return 0
	}
	confirms := func(runs int) bool {
		chance := 1.0
		for _, rate := range r.Rates {
			chance *= missChance(rate, runs, minRuledOut)
		}
		return chance <= significance
	}
	return roundedUp(float64(sort.Search(math.MaxInt32, confirms)))
}

// roundedUp rounds a number of runs up to two significant digits.
func roundedUp(runs float64) int {
	unit := 1.0
	for runs > 100*unit {
		unit *= 10
	}
	return int(min(math.Ceil(runs/unit)*unit, math.MaxInt32))
}

func (c *rechecker) soFar() *Rechecked {
	r := c.result()
	r.OutOfTime = true
	return r
}

// compare counts the failure in the steps that have a rate, before and after the change.
func (f *OtherFailure) compare(steps []StepResult, recorded *Recurrence) {
	f.byStep = maps.Clone(f.byStep) // the recheck may go on
	for _, step := range steps {
		kind := step.Now.Step
		if !kind.isSample() {
			continue
		}
		f.Now.Runs += step.Now.Runs
		f.Now.Failed += f.byStep[kind]
		f.Before.Runs += step.Before.Runs
		for _, rate := range recorded.OtherRates {
			if rate.Step == kind && rate.Failure == f.Identity {
				f.Before.Failed += rate.Failed
			}
		}
	}
	if !f.New && len(recorded.OtherRates) == 0 { // the repro lists the failure, but has no counts
		f.Before = Count{}
	}
}

// doubt returns the reason why runs without the failure do not confirm a fix, or "".
func (c *rechecker) doubt() string {
	if slices.ContainsFunc(c.Steps, StepResult.isReplaced) {
		return "another failure has taken its place, which may be the same bug"
	}
	if missing := c.lostSituation(); missing != "" {
		return missing
	}
	wide := slices.DeleteFunc(slices.Clone(c.Steps), func(r StepResult) bool { return !r.Now.Step.isWide() })
	isShort := func(r StepResult) bool { return r.Now.Runs-r.Untested < minWideRuns }
	switch {
	case !slices.ContainsFunc(c.Steps, func(r StepResult) bool { return r.tested() > 0 }):
		return "no run was checked for it"
	case len(c.recorded.Rates) == 0:
		return "the repro does not record how often the failure recurred"
	case c.missChance(minRuledOut) > significance:
		return tooRare
	case len(wide) == 0 || slices.ContainsFunc(wide, isShort):
		return "too few runs went beyond the minimized one"
	}
	return ""
}

// isReplaced reports whether other failures have gained much of the old failure's rate: a quarter if they are new, and
// otherwise half. An edit may have changed only the symptom, or the name of a file that the bug damages.
func (r StepResult) isReplaced() bool {
	const minimum = 2 // a p-value of 1 %
	const fewestSpared = 10
	before, now := r.Before, r.Now
	if !now.Step.isSample() || before.Failed == 0 {
		return false
	}
	expected := float64(now.Runs*before.Failed) / float64(before.Runs)
	if r.newFailures > 1 && float64(r.newFailures) >= expected/4 {
		return true
	}
	if now.Step == WholeHunt { // a hunt meets many failures, so only those that resemble the old one are suspect
		if r.oldLookalikes < 0 {
			return false
		}
		before.Other = r.oldLookalikes
		now.Other = r.lookalikes
	}
	// The old failure has hidden the others in its own runs, so their old rate is that in the runs which it spared. With too
	// few of those, only a failure that resembles the old one is suspect.
	spared := before.Runs - before.Failed
	if spared < fewestSpared {
		spared = before.Runs
		now.Other = r.lookalikes
	}
	gained := float64(now.Other) - float64(now.Runs*before.Other)/float64(spared)
	return gained >= expected/2 && surprise(now.Other, now.Runs, before.Other, spared) >= minimum
}

// lostSituation says which milestones the runs miss, if no step reaches the situation as it did. A real fix may keep one step
// from reaching it, as when a cluster no longer fails over under settings in which that is unsafe.
func (c *rechecker) lostSituation() string {
	stillReaches := func(r StepResult) bool { return r.Before.Reached > 0 && !r.missesSituation() }
	if !slices.ContainsFunc(c.Steps, StepResult.missesSituation) || slices.ContainsFunc(c.Steps, stillReaches) {
		return ""
	}
	var missed []string
	for _, milestone := range c.recorded.Situation {
		if 2*c.clean.with[Fact{Milestone, milestone}] <= c.clean.Runs {
			missed = append(missed, strconv.Quote(milestone))
		}
	}
	text := "the runs no longer reach the situation"
	if missed != nil {
		text += "; most lack " + prose.First(missed, 3)
	}
	return text
}

// missChance returns the probability that a number of runs all pass, if the failure still has a share of its old rate.
//
// The old rate is itself an estimate, so this is the exact test for two Poisson counts (Przyborowski and Wilenski, 1940): each
// failure occurs in an old run with a probability that depends only on the share.
func missChance(before Rate, runs int, share float64) float64 {
	if before.Failed == 0 {
		return 1
	}
	old := float64(before.Runs)
	return math.Pow(old/(old+share*float64(runs)), float64(before.Failed))
}

// runsFor is the inverse of missChance. The failure must have occurred before.
func runsFor(before Rate, share, chance float64) int {
	ratio := math.Pow(chance, -1/float64(before.Failed)) - 1
	return int(min(math.Ceil(ratio*float64(before.Runs)/share), math.MaxInt32))
}

// missChance is that of all steps together.
func (c *Rechecked) missChance(share float64) float64 {
	chance := 1.0
	for _, step := range c.Steps {
		if step.Now.Step.isSample() {
			chance *= missChance(step.Before, step.tested(), share)
		}
	}
	return chance
}

// tested returns the number of runs that count against the failure.
func (r StepResult) tested() int {
	tested := r.Now.Runs - r.Untested
	if r.isReachHalved() { // even if that may be chance, since counting the other runs would overstate the confidence
		return min(tested, r.Now.Reached)
	}
	return tested
}

// isReachHalved reports whether the runs reach the situation less than half as often as before.
func (r StepResult) isReachHalved() bool {
	return 2*r.Now.Reached*r.Before.Runs < r.Before.Reached*r.Now.Runs
}

// missesSituation is like isReachHalved, but allows for chance.
func (r StepResult) missesSituation() bool {
	isHalved := r.isReachHalved()
	if !isHalved || r.Before.Runs >= enoughRuns || r.Now.Reached == 0 {
		return isHalved
	}
	// A small budget has left few old runs, so chance alone often halves their share.
	return surprise(r.Before.Reached, r.Before.Runs, r.Now.Reached, r.Now.Runs) >= -math.Log10(significance)
}
