package result

import (
	"math"

	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
)

// Cells formats the value, the interval and the expected value of a run's metric for a table, in the metric's own unit
// and with the digits that the interval supports. A lower bound begins with >. What the metric lacks is "".
func Cells(m Measure) (value, interval, expected string) {
	unit := document.Unit{Name: m.Unit, Scale: 1}
	e := runs.Estimate{Value: m.Value, Low: m.Low, High: m.High}
	if math.IsNaN(m.Low) || math.IsNaN(m.High) { // the value is exact for this run
		e.Low = m.Value
		e.High = m.Value
	}
	value = unit.Value(e.JSON())
	interval = unit.Interval(e.JSON())
	expected = unit.Number(&m.Expected)
	if math.IsInf(m.Value, 0) || math.IsInf(m.Low, 0) || math.IsInf(m.High, 0) { // which JSON leaves out
		value = unit.Number(&m.Value)
		interval = report.Range(m.Low, m.High)
	}
	if value == expected && Agree(m) == Differs { // rounding must not hide the difference
		value = report.Number(m.Value)
		expected = report.Number(m.Expected)
	}
	if m.Above && value != "" {
		value = "> " + value
	}
	return value, interval, expected
}
