package command

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
	tables "lightcone/internal/sweep/runs"
)

// statistic identifies one printed table: the mean of a metric, or another statistic that has an expected value.
type statistic struct {
	metric tables.Measure
	name   string
	unit   document.Unit
}

// statisticOf returns a statistic of a metric, in the unit that document.UnitIn gives the sweep's sentences and plots.
func statisticOf(metric tables.Measure, name string, means []float64) statistic {
	return statistic{metric, name, document.UnitFor(metric, means...).ForStatistic(name)}
}

// meansByName returns each metric's means at the points of a sweep, by its name.
func meansByName(s *sweep.Summary) map[string][]float64 {
	means := map[string][]float64{}
	for _, p := range s.Points {
		for _, m := range p.Measures {
			if m.Mean.Value != nil {
				means[m.Name] = append(means[m.Name], *m.Mean.Value)
			}
		}
	}
	return means
}

// has reports whether an expectation is about the statistic.
func (s statistic) has(e sweep.SummaryExpectation) bool {
	return e.Measure == s.metric.Name && e.Statistic == s.name
}

const mean = "mean"

func (s statistic) title() string {
	title := tables.MetricLabel(s.metric.Name)
	if said := s.unit.Name == s.metric.Unit && s.metric.Speaks(); s.unit.Name != "" && !said {
		title += ", " + s.unit.Name
	}
	switch {
	case s.name != mean:
		title += ": " + s.name
	case s.metric.IsMaximum():
		title += ": " + tables.MeanOfMaxima
	}
	return title
}

// heading returns the heading of the value column.
func (s statistic) heading(sum *sweep.Summary) string {
	if s.name != mean {
		return s.name
	}
	var methods []string
	for _, p := range sum.Points {
		for _, m := range p.Measures {
			if m.Name == s.metric.Name {
				methods = append(methods, m.Mean.Method)
			}
		}
	}
	return sweep.MeanHeading(s.metric.Name, methods...)
}

// statisticsOf lists the statistics of a sweep, in the order of its metrics: for each, the mean and then any other
// statistic that has expected values.
func statisticsOf(s *sweep.Summary) (list []statistic) {
	means := meansByName(s)
	for _, m := range s.Points[0].Measures {
		metric := tables.Measure{Name: m.Name, Unit: m.Unit}
		list = append(list, statisticOf(metric, mean, means[m.Name]))
		for _, e := range s.Expectations {
			if e.Measure == m.Name && !slices.ContainsFunc(list, func(st statistic) bool { return st.has(e) }) {
				list = append(list, statisticOf(metric, e.Statistic, means[m.Name]))
			}
		}
	}
	return list
}

// at returns the statistic at a point, if the summary has it.
func (s statistic) at(sum *sweep.Summary, point int) (tables.SummaryEstimate, bool) {
	if s.name == mean {
		for _, m := range sum.Points[point].Measures {
			if m.Name == s.metric.Name {
				return m.Mean, true
			}
		}
	}
	label := pointLabel(sum, point)
	for _, e := range sum.Expectations {
		if e.Point == label && s.has(e) {
			return e.Measured, true
		}
	}
	return tables.SummaryEstimate{}, false
}

// spreadAt returns the range of a point's runs if they fall into distinct groups, or else "".
func (s statistic) spreadAt(sum *sweep.Summary, point int) string {
	for _, m := range sum.Points[point].Measures {
		if m.Name == s.metric.Name && s.name == mean && m.Spread != nil {
			return sweep.SpreadText(*m.Spread, s.unit)
		}
	}
	return ""
}

// statistic prints one statistic with a row for each point.
func (c *command) statistic(paint cli.Painter, s *sweep.Summary, st statistic) {
	fmt.Fprintf(c.Out, "\n%s\n", st.title())
	var head []string
	for _, f := range s.Factors {
		head = append(head, f.Name)
	}
	t := cli.Table{Labels: len(s.Factors)}
	head = append(head, "runs", st.heading(s), "95 % confidence interval")
	differs := st.name == mean && slices.ContainsFunc(s.Differences, func(d sweep.SummaryDifference) bool { return d.Measure == st.metric.Name })
	if differs {
		head = append(head, "to "+s.Baseline, "95 % confidence interval")
	}
	ratios := differs && slices.ContainsFunc(s.Differences, func(d sweep.SummaryDifference) bool { return d.Measure == st.metric.Name && d.Ratio != nil })
	if ratios {
		head = append(head, "ratio", "95 % confidence interval")
	}
	if slices.ContainsFunc(s.Expectations, st.has) {
		head = append(head, "expected")
	}
	t.Row(head...)
	for i, p := range s.Points {
		for _, cells := range pointRows(paint, s, i, st) {
			if differs {
				cells = slices.Insert(cells, 3, differenceCells(s, i, st, ratios)...)
			}
			t.Row(append(levels(p), cells...)...)
		}
	}
	c.PrintTable(t)
}

func levels(p tables.SummaryPoint) (cells []string) {
	for _, l := range p.Levels {
		cells = append(cells, l.Label)
	}
	return cells
}

// pointRows returns a point's rows in the table of a statistic: one for each expectation, or else one for the mean.
func pointRows(paint cli.Painter, s *sweep.Summary, point int, st statistic) (rows [][]string) {
	for _, e := range s.Expectations {
		if e.Point == pointLabel(s, point) && st.has(e) {
			rows = append(rows, append(estimateCells(e.Measured, st.unit),
				expectedText(e, st.unit), findingText(paint, e), e.Because))
		}
	}
	if e, ok := st.at(s, point); ok && len(rows) == 0 {
		rows = append(rows, estimateCells(e, st.unit))
	}
	return rows
}

// expectedText formats an expected value with its bound or tolerance.
func expectedText(e sweep.SummaryExpectation, unit document.Unit) string {
	text := e.Bound + unit.Number(e.Expected)
	if e.Within > 0 {
		text += " within " + sweepspec.Percent(e.Within).String()
	}
	return text
}

// differenceCells returns the cells for the difference between a point and its baseline and, if the table has ratios, for
// their ratio. The cells are empty where there is none.
func differenceCells(s *sweep.Summary, point int, st statistic, ratios bool) []string {
	difference, ratio := []string{"", ""}, []string{"", ""}
	for _, d := range s.Differences {
		if d.Measure != st.metric.Name || d.Point != pointLabel(s, point) {
			continue
		}
		difference = []string{st.unit.Value(d.Difference), st.unit.DifferenceInterval(d.Difference)}
		if d.Ratio != nil {
			ratio = document.RatioCells(*d.Ratio)
		}
	}
	if ratios {
		return append(difference, ratio...)
	}
	return difference
}

// pointLabel returns the label by which expectations refer to a point.
func pointLabel(s *sweep.Summary, point int) string {
	var parts []string
	for _, l := range s.Points[point].Levels {
		parts = append(parts, l.Factor+"="+l.Label)
	}
	return strings.Join(parts, ", ")
}

// estimateCells returns the number of runs, the value and the confidence interval.
func estimateCells(e tables.SummaryEstimate, unit document.Unit) []string {
	count := strconv.Itoa(e.N)
	if e.Missing > 0 {
		count = fmt.Sprintf("%d of %d", e.N, e.N+e.Missing)
	}
	return []string{count, unit.Value(e), unit.Interval(e)}
}

// asExpected reports whether an expectation was decided, and came out as declared.
func asExpected(e sweep.SummaryExpectation) bool {
	return e.Agrees != nil && *e.Agrees == (e.Because == "")
}

func findingText(paint cli.Painter, e sweep.SummaryExpectation) string {
	switch {
	case e.Agrees == nil:
		return paint.Paint(cli.Yellow, e.Finding)
	case !asExpected(e):
		return paint.Paint(cli.Red, e.Finding)
	}
	return paint.Paint(cli.Green, e.Finding)
}
