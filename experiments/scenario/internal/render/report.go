// Package render presents a run: tables for its report, and the text and marks of its counterexamples.
package render

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/draw/report"
	"lightcone/internal/sweep/runs"
)

// Metrics returns the table of metrics, without empty columns. covered adds the period of a metric to its unit.
func Metrics(metrics []result.Measure, covered func(result.Measure) result.Measure) *report.Grid {
	g := &report.Grid{Columns: []report.Column{{Name: "metric"}, {Name: "value", Numeric: true}, {Name: "unit"},
		{Name: result.HeadingConfidence, Numeric: true}, {Name: result.HeadingErrors, Numeric: true}, {Name: "n", Numeric: true}, {Name: "expected", Numeric: true}, {Name: "agreement"}}}
	for _, m := range metrics {
		agreement := report.Cell{}
		switch result.Agree(m) {
		case result.Agrees:
			agreement = report.Cell{Text: "agrees", Mark: report.Good}
		case result.Differs:
			agreement = report.Cell{Text: "differs", Mark: report.Bad}
		}
		m = covered(result.InReadableUnit(m))
		value, within, expected := result.Cells(m)
		over := ""
		if m.Level == 0 {
			within, over = over, within
		}
		g.Rows = append(g.Rows, []report.Cell{{Text: runs.MetricLabel(m.Name)}, {Text: value}, {Text: m.Unit}, {Text: within}, {Text: over},
			{Text: fmt.Sprint(m.N)}, {Text: expected}, agreement})
	}
	return withoutEmptyColumns(g)
}

// Leading returns the short table of a run's most important metrics. details has a few more words for some of them.
func Leading(metrics []result.Measure, details map[string]string, covered func(result.Measure) result.Measure) *report.Grid {
	g := &report.Grid{Columns: []report.Column{
		{Name: "metric"}, {Name: "value", Numeric: true}, {Name: "unit"}, {Name: "95 % CI", Numeric: true}, {Name: "expected"},
	}}
	for _, m := range metrics {
		agreement := result.Agree(m)
		detail := details[m.Name]
		m = covered(result.InReadableUnit(m))
		value, within, formula := result.Cells(m)
		if within != "" && m.Level == 0 {
			within += " (4 SE)"
		}
		unit := m.Unit
		if detail != "" {
			unit += " (" + detail + ")"
		}
		expected := report.Cell{Text: formula}
		switch agreement {
		case result.Agrees:
			expected = report.Cell{Text: formula + ", agrees", Mark: report.Good}
		case result.Differs:
			expected = report.Cell{Text: formula + ", differs", Mark: report.Bad}
		}
		g.Rows = append(g.Rows, []report.Cell{{Text: runs.MetricLabel(m.Name)}, {Text: value}, {Text: unit}, {Text: within}, expected})
	}
	return withoutEmptyColumns(g)
}

// Texts returns a table whose first row holds the headings.
func Texts(rows [][]string) *report.Grid {
	g := &report.Grid{}
	for _, name := range rows[0] {
		g.Columns = append(g.Columns, report.Column{Name: name})
	}
	for _, texts := range rows[1:] {
		var row []report.Cell
		for _, text := range texts {
			row = append(row, report.Cell{Text: text})
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func withoutEmptyColumns(g *report.Grid) *report.Grid {
	for i := len(g.Columns) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(g.Rows, func(row []report.Cell) bool { return row[i].Text != "" }) {
			g.Columns = slices.Delete(g.Columns, i, i+1)
			for r := range g.Rows {
				g.Rows[r] = slices.Delete(g.Rows[r], i, i+1)
			}
		}
	}
	return g
}

// maxFaults is the maximum number of faults that a report lists.
const maxFaults = 40

// Faults returns the section that lists a fault plan and what its power failures lost. named inserts the names of nodes.
func Faults(plan string, losses []string, named func(string) string) report.Section {
	lines := strings.Split(strings.TrimRight(plan, "\n"), "\n")
	s := report.Section{Heading: "Faults"}
	if len(lines) > maxFaults {
		s.Text = []string{fmt.Sprintf("The first %d of %d; all are in faults.txt.", maxFaults, len(lines))}
		lines = lines[:maxFaults]
	}
	s.Code = named(strings.Join(lines, "\n"))
	for _, loss := range losses[:min(len(losses), maxFaults)] {
		s.Code += "\n# " + loss
	}
	return s
}
