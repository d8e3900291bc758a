package result

import (
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
)

// InPercent converts a metric to percent for display, if it is a share.
func InPercent(m Measure) Measure {
	return converted(m, document.UnitFor(runs.Measure{Name: m.Name, Unit: m.Unit}))
}

// InReadableUnit converts a metric for display: a share to percent, and a time to a unit that suits its size.
func InReadableUnit(m Measure) Measure {
	return converted(m, document.UnitFor(runs.Measure{Name: m.Name, Unit: m.Unit}, m.Value))
}

func converted(m Measure, unit document.Unit) Measure {
	m.Unit = unit.Name
	m.Value *= unit.Scale
	m.Low *= unit.Scale
	m.High *= unit.Scale
	m.Expected *= unit.Scale
	return m
}
