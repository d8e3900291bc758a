package sweepspec

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/sweep/runs"
)

// measure gives the axes the units of the sweep's tables.
func (r *plotting) measure() {
	unit := document.UnitIn(r.t, r.y)
	y := scaling{unit.Scale, unit.Name}
	if r.stat == runs.Nonzero && !r.samples() {
		y = scaling{100, "%"}
	}
	x := scaling{1, ""}
	if r.x >= 0 && !r.categories() {
		x = writtenUnit(r.t.Factors[r.x], unit.Name)
	}
	if r.distribution() {
		x, y = y, scaling{1, ""}
	}
	r.unit = [2]scaling{x, y}
}

// writtenUnit returns the unit in which most levels of a numeric factor are written. If any level has the metric's
// unit, that unit wins, so that the slope can be read off.
func writtenUnit(f runs.Factor, metricUnit string) scaling {
	best := scaling{1, f.Unit}
	most := 0
	counts := map[string]int{}
	for _, l := range f.Levels {
		q, ok := document.QuantityOf(level.Value(l.Label))
		if !ok || q.Written == "" || q.Value == 0 {
			continue
		}
		counts[q.Written]++
		one, ok := document.QuantityOf(level.Value("1" + q.Written))
		if ok && q.Written == metricUnit {
			return scaling{1 / one.Value, q.Written}
		}
		if ok && counts[q.Written] > most {
			most = counts[q.Written]
			best = scaling{1 / one.Value, q.Written}
		}
	}
	symbols := map[string]string{"m": "min", "us": "µs", "/s": "1/s", "/min": "1/min", "/h": "1/h", "/d": "1/d"}
	best.unit = cmp.Or(symbols[best.unit], best.unit)
	return best
}

// samples reports whether the plot shows individual values as opposed to a statistic.
func (r *plotting) samples() bool {
	return r.distribution() || r.kind == "box" || r.kind == "violin"
}

func magnitude(v float64) float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return 0
	}
	return math.Abs(v)
}

// drawn reports whether the plot includes a point of the grid.
func (r *plotting) drawn(levels []int) bool {
	for f, level := range r.fixed {
		if level >= 0 && levels[f] != level {
			return false
		}
	}
	return true
}

// position returns the x coordinate for the given value index (level) of the parameter on the x axis.
func (r *plotting) position(level int) float64 {
	if r.categories() {
		return float64(level)
	}
	return r.t.Factors[r.x].Levels[level].Value * r.unit[0].by
}

// at returns the sweep point at which the x-axis parameter has the given level and the other parameters have the levels
// in setting.
func (r *plotting) at(setting []int, level int) (point int, ok bool) {
	levels := slices.Clone(setting)
	if r.x >= 0 {
		levels[r.x] = level
	}
	point, ok = r.points[levelsKey(levels)]
	return point, ok
}

// order returns the indexes of the x-axis parameter's values, from left to right.
func (r *plotting) order() []int {
	if r.x < 0 {
		return []int{0}
	}
	list := make([]int, len(r.t.Factors[r.x].Levels))
	for i := range list {
		list[i] = i
	}
	if !r.categories() {
		slices.SortStableFunc(list, func(a, b int) int {
			return cmp.Compare(r.t.Factors[r.x].Levels[a].Value, r.t.Factors[r.x].Levels[b].Value)
		})
	}
	return list
}

// estimate returns the statistic at a point, in the plot's unit. If it cannot be drawn, the reason is recorded for the
// caption.
func (r *plotting) estimate(point int) (runs.Estimate, bool) {
	e := r.t.Estimate(point, r.y, r.stat, runs.Confidence)
	at := located(r.t.Label(point))
	switch {
	case e.N == 0:
		r.left = append(r.left, "no run has the metric"+at)
		return e, false
	case math.IsNaN(e.Value) || math.IsInf(e.Value, 0):
		r.left = append(r.left, fmt.Sprintf("the value is %v%s", e.Value, at))
		return e, false
	case r.log[1] && e.Value <= 0:
		r.left = append(r.left, fmt.Sprintf("the value is %v%s, which a logarithmic axis cannot show", e.Value, at))
		return e, false
	}
	r.count(e.N)
	switch {
	case e.TooShort:
		r.tooShort++
	case e.Rare:
		r.rare++
	case e.Known() && e.Low < e.High:
		r.anyInterval = true
	}
	e.Value, e.Low, e.High = e.Value*r.unit[1].by, e.Low*r.unit[1].by, e.High*r.unit[1].by
	return e, true
}

// count records the number of runs that a plotted value is based on.
func (r *plotting) count(n int) {
	if r.high == 0 {
		r.low = n
	}
	r.low, r.high = min(r.low, n), max(r.high, n)
}

// curves draws the expected values of a series.
func (r *plotting) curves(name string, setting []int) (layers []chart.Layer) {
	for _, bound := range []Bound{Exactly, AtMost, AtLeast} {
		var data []chart.XY
		for _, level := range r.order() {
			point, ok := r.at(setting, level)
			e := r.expectation(point, bound)
			if !ok || e == nil {
				continue
			}
			if x, ok := r.expectedPosition(point, level); ok {
				data = append(data, chart.XY{X: x, Y: e.Expected * r.unit[1].by})
			}
		}
		if len(data) > 0 {
			layers = append(layers, chart.Curve{Name: name, Form: r.form(bound), Data: data})
		}
	}
	return layers
}

// expectedPosition returns the x coordinate of an expected value. A metric on the horizontal axis contributes its own
// expected value, or else its measured one.
func (r *plotting) expectedPosition(point, level int) (x float64, ok bool) {
	across := r.across
	if across == nil {
		return r.position(level), true
	}
	if e := across.expectation(point, Exactly); e != nil {
		return e.Expected * across.unit[1].by, true
	}
	x = r.t.Estimate(point, across.y, across.stat, runs.Confidence).Value
	if math.IsNaN(x) || math.IsInf(x, 0) || r.log[0] && x <= 0 {
		return 0, false
	}
	return x * across.unit[1].by, true
}

// expectation returns the expectation for the plotted statistic at a point, or nil if there is none that can be drawn.
func (r *plotting) expectation(point int, bound Bound) *Expectation {
	for i := range r.expected {
		e := &r.expected[i]
		if e.Point == point && e.Bound == bound && r.expects(e) && magnitude(e.Expected) == math.Abs(e.Expected) && (!r.log[1] || e.Expected > 0) {
			return e
		}
	}
	return nil
}

// expects reports whether an expectation is for the plotted metric and statistic.
func (r *plotting) expects(e *Expectation) bool {
	s := runs.Mean
	if e.Statistic != "" {
		var err error
		if s, err = runs.ParseStatistic(e.Statistic); err != nil {
			return false
		}
	}
	m, err := r.t.Measure(e.Measure)
	return err == nil && m == r.y && s == r.stat
}

// form returns the legend label of an expected curve, with its formula if all points share one.
func (r *plotting) form(bound Bound) string {
	if bound == Exactly {
		return r.withSource("expected", bound)
	}
	return r.withSource(strings.TrimSpace(bound.String()), bound)
}

// withSource adds the source of the expectations with a bound to their label, if they share a short one.
func (r *plotting) withSource(text string, bound Bound) string {
	source := ""
	for i := range r.expected {
		e := &r.expected[i]
		if e.Bound != bound || !r.expects(e) {
			continue
		}
		if source != "" && e.Source != source {
			return text
		}
		source = e.Source
	}
	if source == "" || len(source) > 60 {
		return text
	}
	return text + ": " + source
}
