package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
)

// measureSections returns a report section for each metric, with its expected values, its measured values, and their
// differences from the baseline.
func (w *Swept) measureSections() (sections []report.Section) {
	differences := w.Differences()
	told := map[string]bool{}
	about := w.measuredAbout()
	for _, m := range w.order() {
		measure := w.Table.Measures[m]
		unit := document.UnitIn(w.Table, m)
		s := report.Section{Heading: runs.MetricLabel(measure.Name) + unitSuffix(measure, unit)}
		add := func(g *report.Grid, about string) {
			if !told[about] {
				s.Text, told[about] = append(s.Text, about), true
			}
			s.More = append(s.More, g)
		}
		for _, g := range w.expectedGrids(measure, unit) {
			add(g, expectedAbout)
		}
		measured := w.measuredGrid(m, unit)
		measured.Caption = "Measured"
		add(bounded(measured, "summary.csv"), about)
		if methods := w.intervalMethods(m); len(methods) > 0 {
			s.Text = append(s.Text, "Method of the confidence intervals: "+strings.Join(methods, "; ")+".")
		}
		if of := slices.DeleteFunc(slices.Clone(differences), func(d Difference) bool { return d.Measure != m }); len(of) > 0 {
			g := w.differenceGrid(of, unit)
			g.Caption = "Differences from " + w.Sweep.Scenario.Baseline.String()
			add(bounded(g, "summary.json"), fmt.Sprintf(differencesAbout, w.Sweep.Scenario.Baseline))
		}
		sections = append(sections, s)
	}
	return sections
}

// intervalMethods names the methods behind the confidence intervals of a metric's means.
func (w *Swept) intervalMethods(metric int) (methods []string) {
	for p := range w.Table.Points {
		e := w.Table.Estimate(p, metric, runs.Mean, runs.Confidence)
		if e.Known() && e.Low < e.High && !slices.Contains(methods, e.Method) {
			methods = append(methods, e.Method)
		}
	}
	return methods
}

const intervalHeading = "95 % confidence interval"

const differencesAbout = "Each row is the difference between the mean at a point and the mean at the same point with %v, paired by seed, " +
	"with its 95 %% confidence interval. Even without a real difference, one in twenty such intervals excludes 0. " +
	"Positive values are tested by their ratio, which the table shows if it is very uncertain. Where only the order is known, the finding counts the seeds. " +
	"The gain from pairing is the factor by which more runs would be needed without common seeds."

// expectedGrids returns a table for each statistic of a metric that has expectations.
func (w *Swept) expectedGrids(m runs.Measure, metricUnit document.Unit) (grids []*report.Grid) {
	for from := 0; from < len(w.Expectations); {
		first, to := w.Expectations[from], from
		for to < len(w.Expectations) && w.Expectations[to].Measure == first.Measure && w.Expectations[to].Statistic == first.Statistic {
			to++
		}
		if first.Measure == m.Name {
			unit := metricUnit.ForStatistic(first.Statistic)
			g := w.expectedGrid(w.Expectations[from:to], unit)
			g.Caption = "Expected and measured"
			if name := statisticName(runs.MetricLabel(m.Name), first.Statistic); name != runs.MetricLabel(m.Name) {
				g.Caption += ": " + name + unitSuffix(m, unit)
			}
			grids = append(grids, bounded(g, "summary.json"))
		}
		from = to
	}
	return grids
}

const expectedAbout = "A measured value differs from the expected one if they are further apart than sampling error and the declared tolerance allow. " +
	"The test accounts for the number of runs and of expectations: if all expectations are true, one sweep in 1,000 reports a difference. " +
	"An expectation cannot be told if the runs saw too few events to refute it. " +
	"A difference that the scenario declares, with a reason, counts as expected; if it does not appear, the table says so."

func (w *Swept) expectedGrid(list []sweepspec.Expectation, unit document.Unit) *report.Grid {
	explained := slices.ContainsFunc(list, func(e sweepspec.Expectation) bool { return e.Because != "" })
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "n", Numeric: true}, report.Column{Name: "measured", Numeric: true},
		report.Column{Name: intervalHeading, Numeric: true}, report.Column{Name: "expected", Numeric: true}, report.Column{Name: "finding"}, report.Column{Name: "source"})}
	if explained {
		g.Columns = append(g.Columns, report.Column{Name: "because"})
	}
	for _, e := range list {
		expected := e.Bound.String() + unit.Number(&e.Expected)
		if e.Within > 0 {
			expected += " within " + sweepspec.Percent(e.Within).String()
		}
		if e.Error > 0 {
			expected += " ± " + report.Number(readable.Round(e.Error*unit.Scale, 2))
		}
		row := append(w.factorCells(e.Point), report.Cell{Text: fmt.Sprint(e.Value.N)}, report.Cell{Text: marked(e.Value, unit)},
			report.Cell{Text: unit.Interval(e.Value.JSON())}, report.Cell{Text: expected},
			report.Cell{Text: e.Finding().String(), Mark: markOf(e.Finding())}, report.Cell{Text: e.Source})
		if explained {
			row = append(row, report.Cell{Text: e.Because})
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func markOf(f sweepspec.Finding) report.Mark {
	switch f {
	case sweepspec.Agreed, sweepspec.Explained:
		return report.Good
	case sweepspec.Undecidable:
		return report.Doubt
	}
	return report.Bad
}

func statisticName(measure, statistic string) string {
	if statistic == "" || statistic == runs.Mean.String() {
		return measure
	}
	return statistic + " of " + measure
}

// measuredAbout explains the tables of measured values, as far as the explanations apply to the sweep.
func (w *Swept) measuredAbout() string {
	text := "Each row estimates the mean at a point from all its runs, with a 95 % confidence interval that allows for skew and for rare events. " +
		"A ratio is the sum of its numerators over the sum of its denominators, and a pooled percentile comes from the samples of all runs. " +
		"The columns after the interval describe the runs' own values, whose average can be far from such an estimate."
	if slices.ContainsFunc(w.Sweep.Scenario.Plot, func(p sweepspec.PlotSpec) bool { return p.Kind == "cdf" || p.Kind == "ccdf" }) {
		text += " A confidence band around a distribution is that of Dvoretzky, Kiefer and Wolfowitz."
	}
	if slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool { return r.Random }) {
		text += " Under random faults, a mean duration such as MTTF or MTTR comes from survival analysis, which also uses the intervals that are still open when a run ends." +
			" With too few events, add seeds or raise the duration; if the runs are too short, only a longer duration helps."
	}
	if slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool { return slices.ContainsFunc(r.Values, math.IsNaN) }) {
		text += " Runs without a value are left out of n and counted as missing."
	}
	if slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool { return slices.Contains(r.Above, true) }) {
		text += " A value marked > is a lower bound."
	}
	return text
}

// MeanHeading returns the heading for a column of means, given the methods by which they were estimated.
func MeanHeading(metric string, methods ...string) string {
	switch {
	case slices.ContainsFunc(methods, func(m string) bool { return strings.HasPrefix(m, runs.PooledMethod) }):
		return "pooled"
	case runs.Measure{Name: metric}.IsPercentile():
		return "mean of runs (not pooled)"
	case runs.Measure{Name: metric}.IsMaximum():
		return runs.MeanOfMaxima
	}
	return "mean"
}

func (w *Swept) measuredGrid(m int, unit document.Unit) *report.Grid {
	t := w.Table
	missing := false
	var cells []runs.Cell
	var methods []string
	for p := range t.Points {
		cells = append(cells, t.Cell(p, m))
		missing, methods = missing || cells[p].Mean.N < len(t.At(p)), append(methods, cells[p].Mean.Method)
	}
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "n", Numeric: true})}
	if missing {
		g.Columns = append(g.Columns, report.Column{Name: "missing", Numeric: true})
	}
	bounds := slices.ContainsFunc(cells, func(c runs.Cell) bool { return c.Mean.Bounds > 0 })
	if bounds {
		g.Columns = append(g.Columns, report.Column{Name: "lower bounds", Numeric: true})
	}
	g.Columns = append(g.Columns, numericColumns(MeanHeading(t.Measures[m].Name, methods...), intervalHeading, "standard deviation", "median", "minimum", "maximum")...)
	for p, c := range cells {
		row := append(w.factorCells(p), report.Cell{Text: fmt.Sprint(c.Mean.N)})
		if missing {
			row = append(row, report.Cell{Text: fmt.Sprint(len(t.At(p)) - c.Mean.N)})
		}
		if bounds {
			row = append(row, report.Cell{Text: fmt.Sprint(c.Mean.Bounds)})
		}
		texts := []string{marked(c.Mean, unit), unit.Interval(c.Mean.JSON())}
		texts = append(texts, marked(t.Estimate(p, m, runs.SD, runs.Confidence), unit))
		for _, s := range []runs.Statistic{runs.Median, runs.Min, runs.Max} {
			texts = append(texts, markedBeside(t.Estimate(p, m, s, runs.Confidence), c.Mean, unit))
		}
		g.Rows = append(g.Rows, append(row, textCells(texts...)...))
	}
	return g
}

func (w *Swept) differenceGrid(list []Difference, unit document.Unit) *report.Grid {
	hasRatio := func(d Difference) bool { return d.Skewed && d.Ratio.Known() }
	ratios := slices.ContainsFunc(list, hasRatio)
	names := []string{"pairs", "difference", intervalHeading}
	if ratios {
		names = append(names, "ratio", intervalHeading)
	}
	g := &report.Grid{Columns: append(w.factorColumns(), numericColumns(append(names, "p", "gain from pairing")...)...)}
	g.Columns = append(g.Columns, report.Column{Name: "finding"})
	for _, d := range list {
		texts := []string{fmt.Sprint(d.N - d.Left), marked(d.Estimate, unit), unit.DifferenceInterval(d.Estimate.JSON())}
		switch {
		case hasRatio(d):
			texts = append(texts, document.RatioCells(d.Ratio.JSON())...)
		case ratios:
			texts = append(texts, "", "")
		}
		texts = append(texts, probability(d.P), report.Number(document.Rounded(d.Gain, 2)), direction(d.Difference))
		g.Rows = append(g.Rows, append(w.factorCells(d.Point), textCells(texts...)...))
	}
	return g
}

// direction says which way a difference goes, or why that is unknown.
func direction(d runs.Difference) string {
	switch {
	case d.DiffersInShape():
		return seedOrder(d) + "; the runs differ in shape"
	case !d.Significant() && d.Ordered(1-runs.Confidence):
		return seedOrder(d)
	case d.Rare:
		return "unknown: too few events"
	case d.Inconclusive() && (d.First.TooShort || d.Second.TooShort):
		return "unknown: the runs are too short"
	case d.Inconclusive():
		return "unknown: lower bounds or missing values"
	case !d.Known():
		return "too few runs"
	case d.Low > 0:
		return "higher"
	case d.High < 0:
		return "lower"
	}
	return "no significant difference"
}

// marked formats an estimate, with > for a lower bound and < for an upper bound.
func marked(e runs.Estimate, unit document.Unit) string {
	if math.IsInf(e.Value, 0) { // which JSON leaves out
		return report.Number(e.Value)
	}
	return unit.Value(e.JSON())
}

// markedBeside is like marked, but gives at least the decimals of the mean. A maximum could otherwise look smaller than that.
func markedBeside(e, mean runs.Estimate, unit document.Unit) string {
	own := marked(e, unit)
	if !mean.Known() {
		return own
	}
	e.Low = e.Value - (mean.Value - mean.Low)
	e.High = e.Value + (mean.High - mean.Value)
	if likeMean := marked(e, unit); len(likeMean) > len(own) {
		return likeMean
	}
	return own
}

func probability(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < 0.0001:
		return "< 0.0001"
	}
	return report.Number(readable.Round(p, 2))
}
