package command

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
	tables "lightcone/internal/sweep/runs"
)

// briefTable prints the leading statistics: as a grid if several factors vary, and otherwise with a row for each point. It
// reports whether each cell has its confidence interval, or the reason why there is none.
func (c *command) briefTable(s *sweep.Summary) (isDetailed bool) {
	statistics := briefStatistics(s)
	if len(statistics) == 0 {
		return false
	}
	// A grid may have room for only one statistic, so those that change come first.
	changing := slices.DeleteFunc(slices.Clone(statistics), func(st statistic) bool { return st.isConstant(s) })
	constant := slices.DeleteFunc(slices.Clone(statistics), func(st statistic) bool { return !st.isConstant(s) })
	if g, ok := newGridLayout(s, slices.Concat(changing, constant), c.Width()); ok {
		fmt.Fprint(c.Out, g.fit(slices.Concat(changing, constant)))
		return false
	}

	t := cli.Table{Labels: len(s.Factors), MayTranspose: len(s.Factors) <= 1}
	var head []string
	for _, f := range s.Factors {
		head = append(head, f.Name)
	}
	t.Row(head...)
	points := min(len(s.Points), maxPoints)
	for _, p := range s.Points[:points] {
		t.Row(levels(p)...)
	}
	hasIntervals := false
	for _, st := range statistics {
		heading := tables.MetricLabel(st.metric.Name)
		if kind := st.heading(s); kind != mean && kind != "pooled" {
			heading += ": " + kind
		}
		for point := range points {
			cell, hasInterval := st.cell(s, point)
			t.Rows[1+point] = append(t.Rows[1+point], cell)
			hasIntervals = hasIntervals || hasInterval
		}
		t.Rows[0] = append(t.Rows[0], heading)
	}
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	if hasIntervals {
		fmt.Fprintln(c.Out, "  Ranges are 95 % confidence intervals.")
	}
	if more := len(s.Points) - points; more > 0 {
		fmt.Fprintf(c.Out, "  and %d more (--verbose)\n", more)
	}
	return true
}

// cell returns the statistic at a point with its unit, and with its confidence interval or the reason why it has none.
func (s statistic) cell(sum *sweep.Summary, point int) (text string, hasInterval bool) {
	e, _ := s.at(sum, point)
	if e.Value == nil {
		return "-", false
	}
	text = withUnit(s.unit.Value(e), s.metric, s.unit)
	why := document.WhyNoInterval(e)
	interval := s.unit.Interval(e)
	switch {
	case e.Above && e.Bounds == e.N && e.Missing == 0: // the sign says it all
	case why != "":
		text += " (" + why + ")"
	case interval != "":
		text = withInterval(text, interval)
		hasInterval = true
	}
	if spread := s.spreadAt(sum, point); spread != "" {
		text += ", " + spread
	}
	if e.Missing > 0 && !e.Partial {
		text += fmt.Sprintf(" in %d of %d runs", e.N, e.N+e.Missing)
	}
	return text, hasInterval
}

// withInterval appends a confidence interval to a value, if there is one.
func withInterval(value, interval string) string {
	if interval == "" {
		return value
	}
	return value + " (" + strings.Replace(interval, " .. ", "..", 1) + ")"
}

// withUnit appends a unit to a number, unless the metric's name says what is counted.
func withUnit(number string, metric tables.Measure, unit document.Unit) string {
	switch {
	case number == "":
		return "-"
	case unit.Percent():
		return number + " %"
	case unit.Name == "", unit.Name == metric.Unit && metric.Speaks():
		return number
	case strings.HasPrefix(unit.Name, "1/"):
		return number + unit.Name[1:]
	}
	return number + " " + unit.Name
}

// briefStatistics returns the statistics that deserve a table: all if there are few metrics, and otherwise those of the
// leading metrics. A statistic that is expected at every point stands for its metric, in place of the mean.
func briefStatistics(s *sweep.Summary) []statistic {
	all := statisticsOf(s)
	choose := len(s.Points[0].Measures) > maxStatistics && s.Leading != nil // the summaries of 0.6.0 and before name none
	var list []statistic
	for _, st := range all {
		replaces := func(other statistic) bool {
			return other.metric == st.metric && other.name != mean && other.isEverywhere(s)
		}
		isOptional := choose || st.metric.Name == meter.RetriedName // a sweep keeps that metric without being asked
		switch {
		case isOptional && !slices.Contains(s.Leading, st.metric.Name):
		case !st.isEverywhere(s):
		case st.name == mean && slices.ContainsFunc(all, replaces) && !slices.ContainsFunc(s.Expectations, st.has):
		default:
			list = append(list, st)
		}
	}
	return list[:min(len(list), maxStatistics)]
}

// isEverywhere reports whether the summary has the statistic at every point.
func (s statistic) isEverywhere(sum *sweep.Summary) bool {
	for point := range sum.Points {
		if _, ok := s.at(sum, point); !ok {
			return false
		}
	}
	return true
}

// isConstant reports whether a statistic has the same exact value at each of several points.
func (s statistic) isConstant(sum *sweep.Summary) bool {
	first, _ := s.at(sum, 0)
	for point := range sum.Points {
		e, _ := s.at(sum, point)
		if e.Value == nil || first.Value == nil || *e.Value != *first.Value || e.Above {
			return false
		}
	}
	return len(sum.Points) > 1
}

// disagreements prints the first expectations that differ, are undecided or were declared to differ.
func (c *command) disagreements(paint cli.Painter, s *sweep.Summary) {
	t := cli.Table{Labels: 2}
	t.Row("metric", "point", "measured", "95 % CI", "expected", "", "")
	for _, st := range statisticsOf(s) {
		for _, e := range s.Expectations {
			if st.has(e) && (!asExpected(e) || e.Because != "") {
				t.Row(st.title(), e.Point, st.unit.Value(e.Measured), st.unit.Interval(e.Measured), expectedText(e, st.unit), findingText(paint, e), e.Because)
			}
		}
	}
	n := len(t.Rows) - 1
	if n == 0 {
		return
	}
	t.Rows = t.Rows[:1+min(n, maxFailures)]
	t.Trim()
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	if n > maxFailures {
		fmt.Fprintf(c.Out, "  and %d more (--verbose)\n", n-maxFailures)
	}
}
