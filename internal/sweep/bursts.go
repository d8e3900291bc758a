package sweep

import (
	"fmt"
	"math"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
)

// This file words what the runs show of a rare share: how bad the worst run was, and which worse run a goal has room for.

// exceptionNouns names the exceptions of the shares that count operations.
var exceptionNouns = map[string]string{
	meter.ErrorRateName:    "error",
	meter.AvailabilityName: "error",
	meter.ReadsName:        "failed read",
	meter.WritesName:       "failed write",
	meter.StaleName:        "stale read",
}

// runText describes a run by the size of its burst if the exceptions have a name, and otherwise by the metric's value.
func (t *telling) runText(b runs.Bursts, burst, value float64) string {
	if noun := t.exceptionNoun(b); noun != "" {
		return document.Counting(int(burst), noun)
	}
	return t.Value(runs.Estimate{Value: value, Low: math.NaN(), High: math.NaN()})
}

func (t *telling) exceptionNoun(b runs.Bursts) string {
	if !b.IsCount || t.areSuccesses(b) {
		return ""
	}
	return exceptionNouns[t.w.Table.Measures[t.metric].Name]
}

// areSuccesses reports whether failure is the usual outcome, so that the run with the largest burst is the best one.
func (t *telling) areSuccesses(b runs.Bursts) bool {
	switch metrics.NatureOf(t.w.Table.Measures[t.metric].Name).Form {
	case metrics.GoodShare:
		return !b.Lowers
	case metrics.BadShare:
		return b.Lowers
	}
	return false
}

// worstRun returns a clause on the worst of the runs.
func (t *telling) worstRun(b runs.Bursts) string {
	if b.Worst == 0 && t.exceptionNoun(b) != "" {
		return fmt.Sprintf("none of %d runs had any", b.Runs)
	}
	return fmt.Sprintf("the worst of %d runs had %s", b.Runs, t.runText(b, math.Round(b.Worst), b.WorstValue()))
}

// worstRunNote says what the confidence intervals of a rare share leave out. It returns nil if no point has such an interval.
func (t *telling) worstRunNote() []caveats.Note {
	points := t.where(func(p int) bool {
		b, ok := t.w.Table.RareShare(p, t.metric)
		return ok && b.Worst > 0 && !t.areSuccesses(b) && t.means[p].Known()
	})
	if len(points) == 0 {
		return nil
	}
	b, _ := t.w.Table.RareShare(points[0], t.metric)
	note := caveats.New(caveats.Ordinary, "The confidence interval of "+t.name+" covers no run worse than those seen"+t.w.where(points))
	return []caveats.Note{note.More(fmt.Sprintf(": %s%s, and up to %s of all runs may be worse.",
		t.worstRun(b), t.w.atFirst(points), readable.Percent(runs.UnseenShare(b.Runs), 2)))}
}

// rangeOf returns the values that meet a bound.
func rangeOf(b goal.Bound) runs.Range {
	if b.Upper {
		return runs.Range{Low: math.Inf(-1), High: b.Limit}
	}
	return runs.Range{Low: b.Limit, High: math.Inf(1)}
}

// isDecidedByBursts reports whether a metric is a rare share with some exceptions, whose bounds need only the allowance for
// a larger burst.
func (w *Swept) isDecidedByBursts(point, metric int) bool {
	b, ok := w.Table.RareShare(point, metric)
	return ok && b.Decides && b.Worst > 0
}

// breakEven returns a clause on the burst that would overturn a met goal on a rare share. It returns "" if none would.
func (w *Swept) breakEven(g sweptGoal, point int) string {
	b, ok := w.Table.RareShare(point, g.metric)
	if !ok {
		return ""
	}
	burst, ok := b.BreakEven(rangeOf(g.bounds[point]))
	if !ok {
		return ""
	}
	t := w.telling(g.metric)
	worse := "be worse than "
	if t.exceptionNoun(b) != "" {
		worse = "have more than "
	}
	return "that holds unless a run can " + worse + t.runText(b, burst, b.ValueWith(burst)) + ", and " + t.worstRun(b)
}

// whyBurstMayMiss returns a clause if the runs keep a goal on a rare share, but leave no room for a larger burst. Otherwise
// it returns "".
func (w *Swept) whyBurstMayMiss(g sweptGoal, point int) string {
	if !w.isDecidedByBursts(point, g.metric) {
		return ""
	}
	b, _ := w.Table.RareShare(point, g.metric)
	seeds, ok := b.RunsNeeded(rangeOf(g.bounds[point]))
	if !ok {
		return ""
	}
	t := w.telling(g.metric)
	return fmt.Sprintf("%s, and the goal has no room for a rare run with %s; about %.0f seeds may decide it",
		t.worstRun(b), t.runText(b, math.Round(b.Allowance), b.ValueWith(b.Allowance)), readable.Round(seeds, 1))
}

// eventSize returns the number of operations that count as one event of a share: the burst that a goal must allow for.
func (w *Swept) eventSize(point, metric int) float64 {
	if b, ok := w.Table.RareShare(point, metric); ok && b.IsCount {
		return b.Allowance
	}
	return 1
}
