package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// goalValues returns a function that formats the estimate of a goal's metric at a point.
func (w *Swept) goalValues(g sweptGoal) func(point int, e runs.Estimate) string {
	unit := document.UnitIn(w.Table, g.metric)
	return func(point int, e runs.Estimate) string {
		if math.IsNaN(e.Value) {
			return "not measured"
		}
		if g.isYearly() {
			return yearlyText(e, g.bounds[point])
		}
		number := func(x float64) string {
			in := e.JSON()
			in.Value = result.Known(x)
			text := strings.TrimLeft(unit.Value(in), "<> ")
			shown, err := strconv.ParseFloat(text, 64)
			if limit := g.bounds[point].Limit * unit.Scale; err == nil && goal.Hides(shown, x*unit.Scale, limit) {
				return strconv.FormatFloat(x*unit.Scale, 'g', goal.Digits(x*unit.Scale, 3, limit), 64)
			}
			return cmp.Or(text, report.Number(x))
		}
		text := number(e.Value)
		if e.Above {
			text = "more than " + text
		}
		if unit.Name != "" && unit.Name != w.Table.Measures[g.metric].Name {
			text += " " + unit.Name
		}
		if g.perRun {
			text += " per " + timeText(w.secondsPerRun(point, g.metric))
		}
		if e.Known() && number(e.Low) != number(e.High) {
			text += " (" + number(e.Low) + " to " + number(e.High) + ")"
		}
		return text
	}
}

// yearlyText formats an unavailability as the downtime of a year, with enough digits to tell it from the bound.
func yearlyText(e runs.Estimate, b goal.Bound) string {
	unit, perSecond := readable.TimeUnit("s", e.Value*metrics.SecondsPerYear)
	scale := perSecond * metrics.SecondsPerYear
	number := func(share float64) string {
		digits := goal.Digits(share*scale, 3, b.Limit*scale)
		return strconv.FormatFloat(readable.Round(share*scale, digits), 'f', -1, 64)
	}
	text := number(e.Value) + " " + unit + " a year"
	if e.Known() && number(e.Low) != number(e.High) {
		text += " (" + number(e.Low) + " to " + number(e.High) + ")"
	}
	return text
}

// whyUndecided says what it would take to decide a goal at a point.
func (w *Swept) whyUndecided(g sweptGoal, point int, e runs.Estimate) string {
	t := w.Table
	b := g.bounds[point]
	seeds := float64(len(t.At(point)))
	allowed := w.allowedEvents(g, point, e)
	isRare := e.Rare || e.Reason == runs.ReasonFewEvents || t.Eventless(point, g.metric) || t.Untried(point)
	if why := w.whyGapDecidesNothing(g, point, e); why != "" {
		return why
	}
	if why := w.whyBurstMayMiss(g, point); why != "" {
		return why
	}
	switch {
	case w.asksForPerfection(g.metric, b, e):
		return "no run saw an exception, but runs cannot prove that there is none; ask for a bound such as 99.9% or 0.1%"
	case e.N == 0 || e.Partial:
		return "some runs have no value"
	case e.TooShort:
		return "the runs are too short; " + longerRuns(e.Settles, e.Events)
	case allowed > 0 && allowed < eventsToDecide && (isRare || e.Known() && !t.Kind(g.metric).IsShare()):
		return w.tooRare(g, point, allowed)
	case isRare:
		return "the runs had too few events; use more seeds or longer runs"
	case e.Above && w.natureOf(g).Kind == metrics.Latency:
		return "some operations timed out, which gives only a lower bound; raise clients.deadline"
	case e.Above:
		return "some runs give only a lower bound; raise duration"
	case !e.Known():
		return "there is no confidence interval; use more seeds"
	case b.Judge(e.Low, e.High) == goal.Met:
		return "the runs may have missed rare events that decide it; see the notes"
	}
	// The side of the interval that faces the bound shrinks with the square root of the number of seeds.
	reach := e.High - e.Value
	if b.Limit < e.Value {
		reach = e.Value - e.Low
	}
	const margin, maxSeeds = 2, 1e6 // the estimate moves as seeds are added
	needed := margin * seeds * math.Pow(reach/(b.Limit-e.Value), 2)
	if !(needed < maxSeeds) {
		return "it is too close to the bound to decide"
	}
	return fmt.Sprintf("about %.0f seeds may decide it", readable.Round(needed, 1))
}

// eventsToDecide is how many events a goal must allow, so that nine in ten sweeps meet it if the true Poisson rate is
// half as high.
const eventsToDecide = 36

// unseenEvents returns the upper confidence limit of the expected number of events, if the runs saw none.
func unseenEvents() float64 { return reliability.Rate(0, 1, runs.Confidence).High }

// allowedEvents returns how many events all runs of a point would have if its metric were just at the bound. It
// returns 0 if that is unknown, or if fewer events do not help the goal.
func (w *Swept) allowedEvents(g sweptGoal, point int, e runs.Estimate) float64 {
	b := g.bounds[point]
	seeds := float64(len(w.Table.At(point)))
	cell := w.Table.Cell(point, g.metric)
	exceptions := b.Limit // of a share
	if !b.Upper {
		exceptions = 1 - b.Limit
	}
	switch kind := w.Table.Kind(g.metric); {
	case kind == measure.KindCount && b.Upper:
		return seeds * b.Limit
	case e.Above && e.Reason == runs.ReasonNoEvent && !b.Upper: // the value is the time watched, divided by unseenEvents
		return e.Value * unseenEvents() / b.Limit
	case kind == measure.KindTimePerEvent && !b.Upper:
		return cell.Part / b.Limit
	case kind == measure.KindNines && !b.Upper:
		exceptions = math.Pow(10, -b.Limit)
	case !kind.IsShare():
		return 0
	}
	if failover := w.unseenOutage(g, point); failover > 0 {
		return exceptions * seeds * w.secondsPerRun(point, g.metric) / failover
	}
	if !w.Table.Random(point) {
		return exceptions * cell.Whole / w.eventSize(point, g.metric)
	}
	// The events are outages. The runs say too little on their length, so take that of a repair.
	at, err := w.Sweep.cache.get(w.Sweep, point)
	if err != nil {
		return 0
	}
	return exceptions * seeds * w.secondsPerRun(point, g.metric) / longestRepair(at)
}

// tooRare says how long the runs must be, given the events that a goal allows in the present ones.
func (w *Swept) tooRare(g sweptGoal, point int, allowed float64) string {
	seeds := len(w.Table.At(point))
	if w.Table.Kind(g.metric) == measure.KindCount && !g.perRun { // longer runs would change the goal
		return fmt.Sprintf("the event is too rare for %s, and may take %.0f",
			document.Counting(seeds, "seed"), readable.Round(float64(seeds)*eventsToDecide/allowed, 1))
	}
	perEvent := w.secondsPerRun(point, g.metric) / allowed
	text := "the event is too rare for these runs: with " + document.Counting(seeds, "seed") + ", deciding it takes a duration of "
	if fewest := unseenEvents(); allowed < fewest {
		text += "at least " + durationText(fewest*perEvent) + ", and "
	}
	return text + "about " + durationText(eventsToDecide*perEvent) + " if the truth is twice as good as the goal"
}

// durationText writes seconds as a scenario's duration, rounded up to two digits.
func durationText(seconds float64) string {
	const hour, year = 3600, 365 * 24 * 3600
	amount, unit := max(seconds, 1), "s"
	switch {
	case seconds >= 2*year:
		amount, unit = seconds/year, "y"
	case seconds >= 2*hour:
		amount, unit = seconds/hour, "h"
	}
	step := math.Pow10(-readable.Places(amount, 2))
	return strconv.FormatFloat(readable.Round(math.Ceil(amount/step)*step, 2), 'f', -1, 64) + unit
}

// goalGrid returns the table of each goal at each point.
func (w *Swept) goalGrid() *report.Grid {
	marks := map[goal.Judgment]report.Mark{goal.Met: report.Good, goal.Undecided: report.Doubt, goal.Missed: report.Bad}
	g := &report.Grid{Columns: w.factorColumns()}
	for _, text := range w.answer.Goals {
		g.Columns = append(g.Columns, report.Column{Name: text})
	}
	for i, p := range w.answer.Points {
		row := w.factorCells(i)
		for _, f := range p.Findings {
			cell := report.Cell{Text: string(f.Judgment) + ": " + f.Value, Mark: marks[f.Judgment]}
			if p.Violation != "" {
				cell = report.Cell{Text: "violates " + p.Violation, Mark: report.Bad}
			}
			row = append(row, cell)
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

// goalPlots returns a plot for each metric that has a goal.
func (w *Swept) goalPlots() (plots []sweepspec.PlotSpec) {
	for _, g := range w.goals {
		if len(w.telling(g.metric).points) == 0 { // as for lost writes that no store counts
			continue
		}
		for _, p := range sweepspec.PlotsFor(w.Table, nil, w.names([]int{g.metric})) {
			p.Name = sweepspec.PlainName("goal " + w.Table.MetricIDs()[p.Y])
			p.Kind = "" // the goal is about the mean, which a histogram does not show
			if !slices.ContainsFunc(plots, func(q sweepspec.PlotSpec) bool { return q.Name == p.Name }) {
				plots = append(plots, p)
			}
		}
	}
	return plots
}

// goalFigure draws a plot with the goals of its metric.
func (w *Swept) goalFigure(p sweepspec.PlotSpec) (*figure.Figure, error) {
	var rules []figure.Rule
	var curves []sweepspec.Expectation
	for _, g := range w.goals {
		if w.Table.Measures[g.metric].Name != p.Y {
			continue
		}
		first := g.bounds[0]
		if !slices.ContainsFunc(g.bounds, func(b goal.Bound) bool { return b != first }) {
			scale := document.UnitIn(w.Table, g.metric).Scale
			rules = append(rules, figure.Rule{Form: "goal: " + g.Relation + " " + g.Value, At: first.Limit * scale})
			continue
		}
		for point := range g.bounds {
			x := w.expectationOf(g, point)
			x.Source = g.Value
			curves = append(curves, x)
		}
	}
	if slices.ContainsFunc(rules, func(r figure.Rule) bool { return r.At <= 0 }) {
		p.Log = "none"
	}
	f, err := Plot(p, w.Table, slices.Concat(curves, w.Expectations), w.plotNotes())
	if err != nil {
		return nil, err
	}
	for _, r := range rules {
		if len(f.Panels) == 0 {
			f.Layers = append(f.Layers, r)
		}
		for i := range f.Panels {
			f.Panels[i].Layers = append(f.Panels[i].Layers, r)
		}
	}
	return f, nil
}
