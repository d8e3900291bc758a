package sweep

import (
	"fmt"

	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
)

// Limits that keep the overview readable at a glance.
const (
	overviewMeasures = 6
	overviewPoints   = 40
)

// overview returns a table with the means of the scenario's listed metrics, one row per point. It returns nil unless
// the scenario has services and lists a few metrics.
func (w *Swept) overview() *report.Grid {
	s := w.Sweep.Scenario
	if n := len(s.Measure); n < 2 || n > overviewMeasures || len(w.Table.Points) > overviewPoints || s.Document().Get("services") == nil {
		return nil
	}
	g := &report.Grid{Columns: w.factorColumns()}
	for p := range w.Table.Points {
		g.Rows = append(g.Rows, w.factorCells(p))
	}
	for _, name := range s.Measure {
		m, err := w.Table.Measure(name)
		if err != nil {
			return nil
		}
		unit := document.UnitIn(w.Table, m)
		heading := runs.MetricLabel(w.Table.Measures[m].Name)
		if w.Table.Measures[m].IsMaximum() {
			heading += ": " + runs.MeanOfMaxima
		}
		switch {
		case unit.Percent():
			heading += " (%)"
		case readable.IsTime(unit.Name) || unit.Name == "1/s": // any other name says what is counted
			heading += " (" + unit.Name + ")"
		}
		g.Columns = append(g.Columns, report.Column{Name: heading, Numeric: true})
		for p := range g.Rows {
			g.Rows[p] = append(g.Rows[p], glance(w.Table.Estimate(p, m, runs.Mean, runs.Confidence), unit))
		}
	}
	return g
}

// glance formats an estimate without its confidence interval.
func glance(e runs.Estimate, unit document.Unit) report.Cell {
	if e.N == 0 {
		return report.Cell{Text: "-"}
	}
	text := marked(e, unit)
	if e.Missing > 0 {
		text += fmt.Sprintf(" (%d of %d runs)", e.N, e.N+e.Missing)
	}
	return report.Cell{Text: text}
}

// texts returns a table's cells as text, with the column names first. It returns nil for a nil table.
func texts(g *report.Grid) [][]string {
	if g == nil {
		return nil
	}
	rows := make([][]string, 1+len(g.Rows))
	for i, c := range g.Columns {
		rows[0] = append(rows[0], c.Name)
		for j, row := range g.Rows {
			rows[1+j] = append(rows[1+j], row[i].Text)
		}
	}
	return rows
}
