package document

import (
	"strings"

	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
)

// Unit is the unit in which people see a metric. Files keep the metric's own unit.
type Unit struct {
	Name  string  // such as "h" or "% of the time"; "" for a plain number
	Scale float64 // converts from the metric's own unit
}

// UnitFor returns one unit for all the given values of a metric. Shares are in percent, and a time has a unit that
// suits the size of the values.
func UnitFor(m runs.Measure, values ...float64) Unit {
	name, scale := runs.Shown(m.Unit)
	if scale == 1 && !m.Speaks() {
		name, scale = readable.TimeUnit(name, values...)
	}
	return Unit{name, scale}
}

// UnitIn returns the unit of a metric in the sentences, tables and plots of a sweep. The means at all points decide it.
func UnitIn(t *runs.Table, metric int) Unit {
	m := t.Measures[metric]
	if !readable.IsTime(m.Unit) {
		return UnitFor(m)
	}
	var means []float64
	for point := range t.Points {
		means = append(means, t.Estimate(point, metric, runs.Mean, runs.Confidence).Value)
	}
	return UnitFor(m, means...)
}

// Percent reports whether the unit is that of a share.
func (u Unit) Percent() bool { return strings.HasPrefix(u.Name, "% ") }

// whole returns the value that a share in this unit cannot exceed, and to which it must not be rounded. A plain number
// may be a probability. It returns 0 for a time or a rate.
func (u Unit) whole() float64 {
	switch {
	case strings.HasPrefix(u.Name, "%"):
		return 100
	case readable.IsTime(u.Name) || strings.HasPrefix(u.Name, "1/"):
		return 0
	}
	return 1
}

// bare returns the formatter for numbers in this unit that are not followed by its name.
func (u Unit) bare() QuantityText { return QuantityText{scale: u.Scale, whole: u.whole()} }

// ForStatistic returns the unit of a statistic of the metric, which is u unless the statistic is a share of runs.
func (u Unit) ForStatistic(statistic string) Unit {
	if statistic == runs.Nonzero.String() {
		return UnitFor(runs.Measure{Unit: "of runs"})
	}
	return u
}
