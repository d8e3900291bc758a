package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/document"
	"lightcone/experiments/grid"
	"lightcone/experiments/report"
	"lightcone/experiments/runs"
)

// measureSections returns a report section for each metric, with its expected values, its measured values, and their
// differences from the baseline.
func (w *Swept) measureSections() (sections []report.Section) {
	differences := w.Differences()
	told := map[string]bool{}
	for _, m := range w.order() {
		measure := w.Table.Measures[m]
		unit, scale := shown(measure, "")
		s := report.Section{Heading: runs.MetricLabel(measure.Name) + unit}
		add := func(g *report.Grid, about string) {
			if !told[about] {
				s.Text, told[about] = append(s.Text, about), true
			}
			s.More = append(s.More, g)
		}
		for _, g := range w.expectedGrids(measure) {
			add(g, expectedAbout)
		}
		measured := w.measuredGrid(m, scale)
		measured.Caption = "Measured"
		add(bounded(measured, "summary.csv"), measuredAbout)
		if of := slices.DeleteFunc(slices.Clone(differences), func(d Difference) bool { return d.Measure != m }); len(of) > 0 {
			g := w.differenceGrid(of, scale)
			g.Caption = "Differences from " + w.Sweep.Scenario.Baseline.String()
			add(bounded(g, "summary.json"), fmt.Sprintf(differencesAbout, w.Sweep.Scenario.Baseline))
		}
		sections = append(sections, s)
	}
	return sections
}

const differencesAbout = "Each row is the difference between the mean at a point and the mean at the same point with %v, paired by seed, " +
	"with its 95 %% confidence interval. Even without a real difference, one in twenty such intervals excludes 0. " +
	"The gain from pairing is the factor by which more runs would be needed without common seeds."

// expectedGrids returns a table for each statistic of a metric that has expectations.
func (w *Swept) expectedGrids(m runs.Measure) (grids []*report.Grid) {
	for from := 0; from < len(w.Expectations); {
		first, to := w.Expectations[from], from
		for to < len(w.Expectations) && w.Expectations[to].Measure == first.Measure && w.Expectations[to].Statistic == first.Statistic {
			to++
		}
		if first.Measure == m.Name {
			unit, scale := shown(m, first.Statistic)
			g := w.expectedGrid(w.Expectations[from:to], scale)
			g.Caption = "Expected and measured"
			if name := statisticName(runs.MetricLabel(m.Name), first.Statistic); name != runs.MetricLabel(m.Name) {
				g.Caption += ": " + name + unit
			}
			grids = append(grids, bounded(g, "summary.json"))
		}
		from = to
	}
	return grids
}

const expectedAbout = "A measured value differs from the expected one if they are further apart than sampling error and the declared tolerance allow. " +
	"The test accounts for the number of runs and of expectations: if all expectations are true, one sweep in 1,000 reports a difference. " +
	"A difference that the scenario declares, with a reason, counts as expected; if it does not appear, the table says so."

func (w *Swept) expectedGrid(list []grid.Expectation, scale float64) *report.Grid {
	explained := slices.ContainsFunc(list, func(e grid.Expectation) bool { return e.Because != "" })
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "n", Numeric: true}, report.Column{Name: "measured", Numeric: true},
		report.Column{Name: "95 % confidence interval", Numeric: true}, report.Column{Name: "expected", Numeric: true}, report.Column{Name: "finding"}, report.Column{Name: "source"})}
	if explained {
		g.Columns = append(g.Columns, report.Column{Name: "because"})
	}
	for _, e := range list {
		expected := e.Bound.String() + report.Number(e.Expected*scale)
		if e.Within > 0 {
			expected += " within " + grid.Percent(e.Within).String()
		}
		if e.Error > 0 {
			expected += " ± " + report.Number(e.Error*scale)
		}
		row := append(w.factorCells(e.Point), report.Cell{Text: fmt.Sprint(e.Value.N)}, report.Cell{Text: marked(e.Value, scale)},
			report.Cell{Text: report.Range(e.Value.Low*scale, e.Value.High*scale)}, report.Cell{Text: expected},
			report.Cell{Text: e.Finding().String(), Mark: markOf(e.Finding())}, report.Cell{Text: e.Source})
		if explained {
			row = append(row, report.Cell{Text: e.Because})
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func markOf(f grid.Finding) report.Mark {
	switch f {
	case grid.Agreed, grid.Explained:
		return report.Good
	case grid.Undecidable:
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

const measuredAbout = "Means over the runs at each point, with Student's 95 % confidence intervals (widened if the runs are skewed), or the exact interval for a share that is 0 or 1 in every run. " +
	"The mean of a ratio is the sum of its numerators over the sum of its denominators. A pooled percentile is computed from the samples of all runs; " +
	"the columns after its interval describe the runs' own percentiles. Runs without a value are left out of n and counted as missing. " +
	"A value marked > is a lower bound. There is no interval if lower bounds or missing values could overturn it."

// MeanHeading returns the heading for a column of means, given the methods by which they were estimated.
func MeanHeading(metric string, methods ...string) string {
	switch {
	case slices.ContainsFunc(methods, func(m string) bool { return strings.HasPrefix(m, runs.PooledMethod) }):
		return "pooled"
	case runs.Measure{Name: metric}.IsPercentile():
		return "mean of runs (not pooled)"
	}
	return "mean"
}

func (w *Swept) measuredGrid(m int, scale float64) *report.Grid {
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
	for _, name := range []string{MeanHeading(t.Measures[m].Name, methods...), "95 % confidence interval", "standard deviation", "median", "minimum", "maximum"} {
		g.Columns = append(g.Columns, report.Column{Name: name, Numeric: true})
	}
	for p, c := range cells {
		row := append(w.factorCells(p), report.Cell{Text: fmt.Sprint(c.Mean.N)})
		if missing {
			row = append(row, report.Cell{Text: fmt.Sprint(len(t.At(p)) - c.Mean.N)})
		}
		if bounds {
			row = append(row, report.Cell{Text: fmt.Sprint(c.Mean.Bounds)})
		}
		texts := []string{marked(c.Mean, scale), report.Range(c.Mean.Low*scale, c.Mean.High*scale)}
		for _, s := range []runs.Statistic{runs.SD, runs.Median, runs.Min, runs.Max} {
			texts = append(texts, marked(t.Estimate(p, m, s, runs.Confidence), scale))
		}
		for _, text := range texts {
			row = append(row, report.Cell{Text: text})
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func (w *Swept) differenceGrid(list []Difference, scale float64) *report.Grid {
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "pairs", Numeric: true}, report.Column{Name: "difference", Numeric: true},
		report.Column{Name: "95 % confidence interval", Numeric: true}, report.Column{Name: "p", Numeric: true}, report.Column{Name: "gain from pairing", Numeric: true}, report.Column{Name: "finding"})}
	for _, d := range list {
		finding := "no significant difference"
		switch {
		case d.Inconclusive():
			finding = "unknown: lower bounds or missing values"
		case !d.Known():
			finding = "too few runs"
		case d.Low > 0:
			finding = "higher"
		case d.High < 0:
			finding = "lower"
		}
		g.Rows = append(g.Rows, append(w.factorCells(d.Point), report.Cell{Text: fmt.Sprint(d.N)}, report.Cell{Text: marked(d.Estimate, scale)},
			report.Cell{Text: report.Range(d.Low*scale, d.High*scale)}, report.Cell{Text: probability(d.P)}, report.Cell{Text: report.Number(document.Rounded(d.Gain, 2))}, report.Cell{Text: finding}))
	}
	return g
}

// marked formats an estimate, with > for a lower bound and < for an upper bound.
func marked(e runs.Estimate, scale float64) string {
	text := report.Number(e.Value * scale)
	switch {
	case math.IsNaN(e.Value):
	case e.Above:
		return "> " + text
	case e.Below:
		return "< " + text
	}
	return text
}

func probability(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < 0.0001:
		return "< 0.0001"
	}
	return report.Number(document.Rounded(p, 2))
}
