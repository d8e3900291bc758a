package search

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Headline returns the answer with its counts, such as "not found again: failed 12 of 100 runs before, and 0 of 60 now".
func (c *Rechecked) Headline() string {
	text := c.answerText()
	if c.NeedsMore != "" {
		text += "; " + c.NeedsMore
	}
	if c.Found == nil && slices.ContainsFunc(c.Others, func(f OtherFailure) bool { return f.Related }) {
		text += "; a failure that may share its cause remains"
	}
	return text
}

func (c *Rechecked) answerText() string {
	if c.Found != nil && len(c.Steps) == 1 && c.Steps[0].Now.Step == ExactRun {
		return string(c.Answer) + ": the exact run has the same failure"
	}
	before, now := c.totals()
	counts := fmt.Sprintf("failed %d of %s before, and %d of %d now", before.Failed, prose.Count(before.Runs, "run"), now.Failed, now.Runs)
	if before.Runs == 0 {
		counts = fmt.Sprintf("failed %d of %s now", now.Failed, prose.Count(now.Runs, "run"))
	}
	if now.Step == FailingSeeds {
		counts = fmt.Sprintf("%d of %s that failed before still fail", now.Failed, prose.Count(now.Runs, "seed"))
	}
	const minimum = 3 // a p-value of 0.1 %
	switch {
	case c.Reason != "":
		return fmt.Sprintf("%s: %s, but %s", c.Answer, counts, c.Reason)
	case c.Found != nil && now.Step.isSample() && surprise(before.Failed, before.Runs, now.Failed, now.Runs) >= minimum:
		return fmt.Sprintf("%s, but less often: %s", c.Answer, counts)
	}
	return fmt.Sprintf("%s: %s", c.Answer, counts)
}

// totals returns the counts of the last step that has found the failure, or else the sums of the samples.
func (c *Rechecked) totals() (before, now Rate) {
	for _, step := range c.Steps {
		switch {
		case step.Now.Failed > 0:
			before = step.Before
			now = step.Now
		case c.Found == nil && step.Now.Step.isSample():
			before.Runs += step.Before.Runs
			before.Failed += step.Before.Failed
			now.Runs += step.tested()
		}
	}
	return before, now
}

// String returns the headline, a line for each step, and a line for each different failure. A new safety failure comes before
// all that, since the edit may have caused it.
func (c *Rechecked) String() string {
	var text strings.Builder
	if c.Found == nil && c.hasRegression() {
		text.WriteString(c.regressionText() + "\n")
	}
	for _, f := range c.Others {
		if f.IsUrgent() {
			fmt.Fprintln(&text, f)
		}
	}
	text.WriteString(c.Headline() + "\n")
	row := func(label, before, now, remark string) {
		line := fmt.Sprintf("  %-30s  %-13s  %-10s  %s", label, before, now, remark)
		text.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	if len(c.Steps) > 1 {
		row("step", "failed before", "fails now", "")
		for _, step := range c.Steps {
			row(step.Now.Step.label(), step.Before.counts(), step.Now.counts(), step.remark())
		}
		for _, before := range c.Skipped {
			row(before.Step.label(), before.counts(), "skipped", "passes with or without a fix")
		}
	}
	if percent := c.percentRuledOut(); c.Answer == NotFoundAgain || c.Found == nil && c.OutOfTime && percent < 100 {
		fmt.Fprintf(&text, "  Together, the runs rule out a failure at %d %% of its old rate or more (95 %% confidence).\n", percent)
	}
	for _, f := range c.Others {
		if !f.IsUrgent() {
			fmt.Fprintln(&text, f)
		}
	}
	return text.String()
}

// regressionText says what has become of the old failure, if the runs had only a new one.
func (c *Rechecked) regressionText() string {
	const gone = "the old failure is gone, but there is a new one"
	switch {
	case c.Answer == NotFoundAgain:
		return gone
	case c.missChance(minRuledOut) <= significance:
		return gone + ", which may have the same cause"
	}
	return "there is a new failure, and too few runs to tell whether the old one has been fixed"
}

// IsUrgent reports whether the failure is a safety failure that the old code did not show.
func (f OtherFailure) IsUrgent() bool { return f.New && f.Safety }

func (f OtherFailure) String() string {
	what := "a different failure"
	if f.IsUrgent() {
		what = "a new safety failure"
	} else if f.Related {
		what = "a failure that may share its cause"
	}
	now := prose.Count(f.Runs, "run")
	if f.Now.Failed > 0 {
		now = fmt.Sprintf("%d of %s", f.Now.Failed, prose.Count(f.Now.Runs, "run"))
	}
	before := "also seen before the change"
	if f.New {
		before = "not seen before the change"
	} else if f.Before.Failed > 0 {
		before = fmt.Sprintf("and in %d of %d before the change", f.Before.Failed, f.Before.Runs)
	}
	text := fmt.Sprintf("%s, in %s, %s: %s\n  first with seed %d", what, now, before, f.Symptom.Describe(), f.Seed)
	if f.Repro != "" {
		text += "; repro: " + f.Repro
	}
	return text
}

func (r Rate) counts() string {
	if r.Runs == 0 {
		return "unknown"
	}
	return fmt.Sprintf("%d of %d", r.Failed, r.Runs)
}

func (r StepResult) remark() string {
	var remarks []string
	if r.Now.Step.isSample() && r.Now.Failed == 0 && r.tested() >= minWideRuns {
		bound := 1 - math.Pow(significance, 1/float64(r.tested())) // Clopper-Pearson
		remarks = append(remarks, fmt.Sprintf("rules out a rate of %.2g %%", 100*bound))
	}
	if r.Untested > 0 {
		remarks = append(remarks, fmt.Sprintf("%d failed differently or went unchecked", r.Untested))
	}
	if r.isReachHalved() {
		remarks = append(remarks, fmt.Sprintf("only %d reached the situation", r.Now.Reached))
	}
	if r.Now.Step == WholeHunt && r.Now.Failed == 0 && r.Now.Runs < r.Before.Runs {
		remarks = append(remarks, fmt.Sprintf("repeats only %d %% of the hunt", 100*r.Now.Runs/r.Before.Runs))
	}
	return strings.Join(remarks, "; ")
}

// percentRuledOut returns the lowest share of the old rate that the runs rule out.
func (c *Rechecked) percentRuledOut() int {
	percent := 1
	for percent < 100 && c.missChance(float64(percent)/100) > significance {
		percent++
	}
	return percent
}

// MoreFaults returns a text for [Rechecked.NeedsMore] if one minimized run has many more faults than an earlier one, or much
// longer ones. Otherwise it returns "".
func MoreFaults(before, now sim.Schedule) string {
	old, fresh := len(Outages(before)), len(Outages(now))
	if fresh >= 2*old && (old == 0 && fresh > 0 || fresh >= old+2) {
		return fmt.Sprintf("minimized, it now has %s instead of %d", prose.Count(fresh, "fault"), old)
	}
	const muchLonger = 3
	if was, is := longestOutage(before), longestOutage(now); was > 0 && is >= muchLonger*was {
		return fmt.Sprintf("minimized, its longest fault now lasts %v instead of %v", Briefly(is), Briefly(was))
	}
	return ""
}

// longestOutage ignores the faults that do not end.
func longestOutage(faults sim.Schedule) (longest sim.Time) {
	for _, outage := range Outages(faults) {
		longest = max(longest, outage[len(outage)-1].Time-outage[0].Time)
	}
	return longest
}
