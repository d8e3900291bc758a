package sweep

import (
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
)

// factorColumns returns the columns that identify a row's point.
func (w *Swept) factorColumns() (columns []report.Column) {
	for _, f := range w.Table.Factors {
		columns = append(columns, report.Column{Name: f.Name, Numeric: f.Numeric})
	}
	return columns
}

func (w *Swept) factorCells(point int) (cells []report.Cell) {
	for f, l := range w.Table.Points[point] {
		cells = append(cells, report.Cell{Text: w.Table.Factors[f].Levels[l].Label})
	}
	return cells
}

// unitSuffix returns the unit as a suffix for a metric's name, or "" if the name says it.
func unitSuffix(m runs.Measure, unit document.Unit) string {
	if unit.Name == "" || unit.Name == m.Unit && m.Speaks() {
		return ""
	}
	return " (" + unit.Name + ")"
}

// numericColumns returns right-aligned columns with the given names.
func numericColumns(names ...string) (columns []report.Column) {
	for _, name := range names {
		columns = append(columns, report.Column{Name: name, Numeric: true})
	}
	return columns
}

// textCells returns plain cells with the given texts.
func textCells(texts ...string) (cells []report.Cell) {
	for _, text := range texts {
		cells = append(cells, report.Cell{Text: text})
	}
	return cells
}
