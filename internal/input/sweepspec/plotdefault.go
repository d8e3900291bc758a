package sweepspec

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/sweep/runs"
)

// maxPlots is the maximum number of default plots.
const maxPlots = 3

// PlotsFor returns plots for a sweep that declares none. It begins with the statistics that have expected values, and
// then the listed metrics. If none is listed, it picks the most important metrics that vary between runs.
//
// The x axis is the numeric factor with the most levels, or else the first factor. The next factor gives the series,
// further ones give panels if there are few, and the rest are held at their first level. Without factors, a plot is a
// histogram of the runs' values if the table shows their average, and otherwise shows the table's estimate.
func PlotsFor(t *runs.Table, expected []Expectation, listed []string) []PlotSpec {
	var list []PlotSpec
	x, by, where := defaultAxes(t.Factors)
	tried := map[int]bool{}
	add := func(metric, statistic string) {
		m, err := t.Measure(metric)
		if err != nil || tried[m] || len(list) == maxPlots {
			return
		}
		tried[m] = true
		p := PlotSpec{Y: t.Measures[m].Name, Statistic: statistic, X: x, By: by, Where: where}
		if x == "" && fitsHistogram(t, p) {
			p.Kind = "histogram"
		}
		if _, err := p.Figure(t, nil); err == nil {
			list = append(list, p)
		}
	}
	for _, e := range expected {
		add(e.Measure, e.Statistic)
	}
	for _, name := range listed {
		if m, err := t.Measure(name); err == nil && varies(t, m) {
			add(name, "")
		}
	}
	for _, m := range runs.InOrder(t, result.ClientsSee) {
		if len(listed) == 0 && varies(t, m) {
			add(t.Measures[m].Name, "")
		}
	}
	if len(list) == 0 && len(listed) > 0 {
		add(listed[0], "") // a flat line answers the question too
	}
	if x == "" {
		list = withSurvivalCurves(t, list)
	}
	return list
}

// fitsHistogram reports whether a histogram of the runs' values agrees with the table of a sweep of one point.
func fitsHistogram(t *runs.Table, p PlotSpec) bool {
	r, err := p.resolve(t)
	if err != nil {
		return false
	}
	e := t.Estimate(0, r.y, runs.Mean, runs.Confidence)
	return r.plainMean() && e.Bounds == 0 && !e.Rare
}

// withSurvivalCurves adds the pooled distribution behind each plotted mean duration, as far as there is room.
func withSurvivalCurves(t *runs.Table, list []PlotSpec) []PlotSpec {
	for _, p := range slices.Clone(list) {
		m, _ := t.Measure(p.Y) // the plot could be drawn
		_, survival := t.Survival(0, m)
		if len(survival) > 1 && len(list) < maxPlots {
			list = append(list, PlotSpec{Y: p.Y, Pooled: true})
		}
	}
	return list
}

// varies reports whether a metric differs between runs.
func varies(t *runs.Table, measure int) bool {
	return slices.ContainsFunc(t.Rows, func(r runs.Row) bool {
		v, first := r.Values[measure], t.Rows[0].Values[measure]
		return v != first && !(math.IsNaN(v) && math.IsNaN(first))
	})
}

// defaultAxes chooses the factor for the x axis, the factor for the series, and the levels to hold fixed.
func defaultAxes(factors []runs.Factor) (x string, by NameList, where LevelSet) {
	if len(factors) == 0 {
		return "", nil, nil
	}
	best := 0
	for i, f := range factors {
		if b := factors[best]; f.Numeric && (!b.Numeric || len(f.Levels) > len(b.Levels)) {
			best = i
		}
	}
	const maxSeries, maxPanels = 6, 4
	panels := 1
	for i, f := range factors {
		switch n := len(f.Levels); {
		case i == best:
		case len(by) == 0 && n <= maxSeries:
			by = NameList{f.Name}
		case panels*n <= maxPanels:
			panels *= n
		default:
			where = append(where, FactorLevel{f.Name, f.Levels[0].Label})
		}
	}
	return factors[best].Name, by, where
}
