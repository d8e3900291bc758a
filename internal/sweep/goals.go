package sweep

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// sweptGoal is a goal whose metric the runs have.
type sweptGoal struct {
	namedGoal
	metric int
	bounds []goal.Bound // by point, since a rate allows more events in a longer run
	perRun bool         // the goal is a rate, and the metric counts events
}

// boundOf converts a goal to the unit of a metric, in runs that measure for some seconds.
func boundOf(g namedGoal, unit string, kind measure.Kind, seconds float64) (goal.Bound, error) {
	if g.isYearly() {
		return g.quantity.Bound(g.Goal)
	}
	if !g.IsRate() || kind != measure.KindCount {
		return g.In(unit)
	}
	b, err := g.In("1/s")
	b.Limit *= seconds
	return b, err
}

// checkGoalUnits reports a goal whose unit does not fit its metric in a run, so that the sweep fails before its work.
func (s *Sweep) checkGoalUnits(o *scenario.Outcome) error {
	for _, g := range s.goals(withMetricsOf(o, nil)) {
		if g.quantity.ID == metrics.SurvivesID { // it has no unit, and no later run can measure it
			return fmt.Errorf("experiments: got the goal %s, want %s; --goal replaces the goals of a file", g, g.quantity.Elsewhere())
		}
		i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return runs.RefersTo(g.ref, m.Name) })
		if i < 0 {
			continue
		}
		if _, err := boundOf(g, o.Measures[i].Unit, o.Measures[i].Kind, 1); err != nil {
			return fmt.Errorf("experiments: %w", err)
		}
	}
	return nil
}

// checkGoals judges every goal at every point.
func (w *Swept) checkGoals() error {
	goals := w.Sweep.goals(w.measureNames())
	if len(goals) == 0 {
		return nil
	}
	points := make([]goal.Candidate, len(w.Table.Points))
	for p := range points {
		points[p].Label = w.Sweep.Point(p).Label
		points[p].Levels = w.Sweep.levelsAt(p)
		points[p].Violation = w.violationAt(p)
	}
	for _, named := range goals {
		g, err := w.resolve(named)
		if err != nil {
			return fmt.Errorf("experiments: %w", err)
		}
		w.goals = append(w.goals, g)
		proposals, err := w.proposalsOf(g)
		if err != nil {
			return err
		}
		for p, proposal := range proposals {
			points[p].Proposals = append(points[p].Proposals, proposal)
		}
	}
	w.answer = new(goal.Decide(w.writtenGoals(), points, "setting"))
	for _, sentence := range w.explanations() {
		w.answer.Line += " " + sentence
	}
	return nil
}

// writtenGoals returns the goals as the answer names them.
func (w *Swept) writtenGoals() (goals []goal.Goal) {
	for _, g := range w.goals {
		goals = append(goals, w.unambiguous(g))
	}
	return goals
}

// explanations returns the sentences that keep the answer from being misread.
func (w *Swept) explanations() []string {
	return slices.Concat(w.otherMeanings(w.answer.Point), w.hiddenByRetries(w.answer.Point))
}

// hiddenByRetries returns a sentence if a goal bounds the errors, and many operations at a point were retried. Such a goal may be
// met although the first attempts often time out.
func (w *Swept) hiddenByRetries(point int) []string {
	ofErrors := []string{meter.ErrorRateName, meter.AvailabilityName, meter.ReadsName, meter.WritesName}
	boundsErrors := func(g sweptGoal) bool { return slices.Contains(ofErrors, w.Table.Measures[g.metric].Name) }
	if !slices.ContainsFunc(w.goals, boundsErrors) {
		return nil
	}
	for _, metric := range w.measured([]string{meter.RetriedName}) {
		if retried := w.Table.Cell(point, metric).Mean.Value; retried > meter.ManyRetried {
			return []string{"An operation counts as an error only if it failed after all retries; " + readable.Percent(retried, 3) + " were retried."}
		}
	}
	return nil
}

// resolve finds the metric of a goal, and its bound at each point.
func (w *Swept) resolve(named namedGoal) (g sweptGoal, err error) {
	g.namedGoal = named
	if g.metric, err = w.Table.Measure(g.ref); err != nil {
		return g, err
	}
	kind := w.Table.Kind(g.metric)
	g.perRun = g.IsRate() && kind == measure.KindCount
	for p := range w.Table.Points {
		b, err := boundOf(named, w.Table.Measures[g.metric].Unit, kind, w.secondsPerRun(p, g.metric))
		if err != nil {
			return g, err
		}
		g.bounds = append(g.bounds, b)
	}
	return g, nil
}

// secondsPerRun returns the mean time over which a run of a point measures a metric.
func (w *Swept) secondsPerRun(point, metric int) float64 {
	rows := w.Table.At(point)
	if exposure, ok := w.exposure[[2]int{point, metric}]; ok {
		return exposure / float64(len(rows))
	}
	total := 0.0
	for _, r := range rows {
		total += r.VirtualTime
	}
	seconds := total / float64(len(rows))
	if at, err := w.Sweep.cache.get(w.Sweep, point); err == nil && !slices.Contains(w.wholeRun, metric) {
		seconds -= time.Duration(at.WarmUp).Seconds()
	}
	return max(seconds, 0)
}

// proposalsOf returns the estimate of a goal at each point, with the evidence for the judge.
func (w *Swept) proposalsOf(g sweptGoal) (proposals []goal.Proposal, err error) {
	valueText := w.goalValues(g)
	for p, b := range g.bounds {
		x := w.expectationOf(g, p)
		if err := w.compare(&x, 1-runs.Confidence); err != nil {
			return nil, err
		}
		f := goal.Finding{
			Judgment: w.judgment(x, g.metric, b),
			Subject:  w.subject(g, p),
			Value:    valueText(p, x.Value),
			Basis:    w.basis(g, p, x.Value),
			Distance: b.Distance(x.Value.Value),
		}
		if f.Judgment == goal.Met {
			f.Caveat = w.breakEven(g, p)
		}
		if f.Judgment == goal.Undecided && w.rulesOutUnseenOutages(g, p, x.Value) {
			f.Judgment = goal.Met
		}
		if f.Judgment == goal.Undecided {
			f.Why = w.whyUndecided(g, p, x.Value)
			f.IsFinal = w.isBeyondSeeds(g, p, x.Value)
			if x.Value.Above && !b.Upper { // a lower bound does not say that the minimum is far off
				f.Distance = min(f.Distance, 1)
			}
		}
		w.checkDamage(&f, g, p, x.Value)
		w.checkFarOff(&f, g, p, x.Value)
		f.IsFinal = f.IsFinal && f.Judgment == goal.Undecided
		if why := w.ourChoice(g, p, f.Judgment); why != "" {
			f.Judgment = goal.Undecided
			f.Why = why
			f.IsFinal = true
		}
		claim := w.claimOf(g, p)
		proposals = append(proposals, goal.Proposal{Estimate: f, Claim: claim, Cases: w.casesOf(g, claim, p, x.Value)})
	}
	return proposals, nil
}

// isBeyondSeeds reports whether an undecided goal would stay so with any number of seeds.
func (w *Swept) isBeyondSeeds(g sweptGoal, point int, e runs.Estimate) bool {
	lacksValues := e.N == 0 || e.Partial
	isCutShort := e.TooShort || e.Above && e.Reason != runs.ReasonNoEvent
	return lacksValues || isCutShort || w.limits[point].FarOff || w.asksForPerfection(g.metric, g.bounds[point], e)
}

// expectationOf returns a goal at a point as a bound of the expect section.
func (w *Swept) expectationOf(g sweptGoal, point int) sweepspec.Expectation {
	x := sweepspec.Expectation{Point: point, Measure: w.Table.Measures[g.metric].Name, Bound: sweepspec.AtLeast, Expected: g.bounds[point].Limit}
	if g.bounds[point].Upper {
		x.Bound = sweepspec.AtMost
	}
	return x
}

// judgment decides a goal, given its comparison as an expectation. An expectation agrees if the runs do not refute it,
// and saw enough to do so. A goal needs that too, but the runs must also rule out the other side of the bound.
func (w *Swept) judgment(x sweepspec.Expectation, metric int, b goal.Bound) goal.Judgment {
	e := x.Value
	low, high := e.Low, e.High
	if e.Above && (e.TooShort || e.Reason == runs.ReasonNoEvent) { // the value is a lower confidence bound
		low = e.Value
	}
	if e.LightTail { // the upper limit rests on an assumption
		high = math.NaN()
	}
	byInterval := b.Judge(low, high)
	switch {
	case byInterval == goal.Missed || x.Agrees == result.Differs:
		return goal.Missed
	case x.Agrees != result.Agrees || b.Judge(e.Value, e.Value) != goal.Met || w.asksForPerfection(metric, b, e):
		return goal.Undecided
	case byInterval == goal.Met:
		return goal.Met
	case e.N >= runs.FewEqual && w.Table.Eventless(x.Point, metric) && (!e.Known() || e.Value == b.Limit):
		return goal.Met // the comparison has allowed for unseen events, or the goal is that there are none
	case e.Known():
		return goal.Undecided
	case e.N >= runs.FewEqual && w.isDecidedByBursts(x.Point, metric):
		return goal.Met // one run has all the exceptions, and the comparison has allowed for a larger burst
	}
	// Without an interval, only the cautious test can rule out the other side.
	other := runs.Range{Low: math.Inf(-1), High: b.Limit}
	if b.Upper {
		other = runs.Range{Low: b.Limit, High: math.Inf(1)}
	}
	if w.Table.Judge(x.Point, metric, runs.Mean, other, 1-runs.Confidence) == runs.Refuted {
		return goal.Met
	}
	return goal.Undecided
}

// rulesOutUnseenOutages reports whether runs with fixed faults and no outage meet a goal on the share of the time. The goal must
// leave room for as many failovers as such runs can have missed by chance.
func (w *Swept) rulesOutUnseenOutages(g sweptGoal, point int, e runs.Estimate) bool {
	b := g.bounds[point]
	isSpotless := w.Table.Eventless(point, g.metric) && e.N >= runs.FewEqual && b.Judge(e.Value, e.Value) == goal.Met
	return isSpotless && w.unseenOutage(g, point) > 0 && w.allowedEvents(g, point, e) >= unseenEvents()
}

// unseenOutage returns the seconds that one outage may take under fixed faults, if the goal is on the share of the time with
// service. Otherwise it returns 0.
func (w *Swept) unseenOutage(g sweptGoal, point int) float64 {
	ofTime := []string{result.ByTimeName, result.UnavailabilityName, result.NinesName}
	if w.Table.Random(point) || !slices.Contains(ofTime, w.Table.Measures[g.metric].Name) {
		return 0
	}
	return w.evidence[point][0].Failover
}

// asksForPerfection reports whether a goal wants a share of exactly 0 or 100 %, and the runs saw no exception. No number of
// runs proves such a goal.
func (w *Swept) asksForPerfection(metric int, b goal.Bound, e runs.Estimate) bool {
	return w.Table.Kind(metric).IsShare() && e.Value == b.Limit && (b.Limit == 0 || b.Limit == 1)
}
