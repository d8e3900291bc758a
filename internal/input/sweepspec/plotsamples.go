package sweepspec

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
)

// sampled draws the individual values of a series.
func (r *plotting) sampled(name string, setting []int) []chart.Layer {
	if r.distribution() {
		point, ok := r.at(setting, 0)
		if !ok {
			return nil
		}
		if r.spec.Pooled {
			return r.pooledCurve(name, point)
		}
		values := r.values(point, r.unit[0], r.log[0])
		if len(values) == 0 {
			return nil
		}
		switch r.kind {
		case "histogram":
			return append([]chart.Layer{chart.Histogram{Name: name, Values: values}}, r.expectedRule(point)...)
		default:
			largest := r.largest(point)
			band := !largest.Above && !largest.Partial
			r.banded = r.banded || band
			return []chart.Layer{chart.CDF{Name: name, Values: values, Complement: r.kind == "ccdf", Band: band}}
		}
	}
	var data []chart.Sample
	var tops []seriesPoint
	for _, level := range r.order() {
		point, ok := r.at(setting, level)
		if !ok {
			continue
		}
		if values := r.values(point, r.unit[1], r.log[1]); len(values) > 0 {
			data = append(data, chart.Sample{X: r.position(level), Values: values})
			top := seriesPoint{Estimate: r.largest(point), x: runs.Estimate{Value: r.position(level)}}
			top.Value = slices.Max(values)
			tops = append(tops, top)
		}
	}
	switch {
	case len(data) == 0:
		return nil
	case r.kind == "violin":
		return append([]chart.Layer{chart.Violin{Name: name, Data: data}}, caveats(name, tops, false)...)
	}
	return append([]chart.Layer{chart.Box{Name: name, Data: data}}, caveats(name, tops, false)...)
}

// expectedRule marks the expected value in a histogram of one series, if that value lies on the metric's axis.
func (r *plotting) expectedRule(point int) []chart.Layer {
	e := r.expectation(point, Exactly)
	if e == nil || len(r.by) > 0 || r.stat == runs.Nonzero || r.stat == runs.SD || r.log[0] && e.Expected <= 0 {
		return nil
	}
	label := r.withSource("expected "+r.stat.String(), Exactly)
	return []chart.Layer{chart.Rule{Form: label, At: e.Expected * r.unit[0].by, Vertical: true}}
}

// values returns the values at a point that can be drawn, and records the others for the caption.
func (r *plotting) values(point int, unit scaling, log bool) (values []float64) {
	all := r.t.Values(point, r.y)
	for _, v := range all {
		if magnitude(v) == 0 && v != 0 || log && v <= 0 {
			continue
		}
		values = append(values, v*unit.by)
	}
	at := r.t.Label(point)
	switch left := len(all) - len(values); {
	case len(all) == 0:
		r.left = append(r.left, "no run has the metric"+located(at))
	case left > 0 && log:
		r.left = append(r.left, fmt.Sprintf("%d of %d values are not above 0%s, which a logarithmic axis cannot show", left, len(all), located(at)))
	case left > 0:
		r.left = append(r.left, fmt.Sprintf("%d of %d values are infinite%s", left, len(all), located(at)))
	}
	if len(values) > 0 {
		r.count(len(values))
	}
	return values
}

// brief formats a value for the cell of a heat map, with three significant digits or all the nines of a share.
func (r *plotting) brief(y float64) string {
	if places := readable.SharePlaces(y, 100, 0); places > 1 && strings.HasPrefix(r.unit[1].unit, "%") {
		return readable.Fixed(y, places)
	}
	return document.ThreeDigits(y)
}

// heat draws the statistic over two factors. Each cell also shows its expected value or its confidence interval.
func (r *plotting) heat(panel []int) []chart.Layer {
	h := chart.Heat{Name: r.measureName(), Log: r.log[1]}
	var zeros []int // the indexes of the cells that a logarithmic scale leaves blank
	rows := r.by[0]
	wide := len(r.t.Factors[r.x].Levels) > 6
	for row := range r.t.Factors[rows].Levels {
		for column := range r.t.Factors[r.x].Levels {
			setting := append([]int{}, panel...)
			setting[rows] = row
			point, ok := r.at(setting, column)
			if !ok {
				continue
			}
			if e := r.t.Estimate(point, r.y, r.stat, runs.Confidence); h.Log && e.N > 0 && e.Value == 0 && !e.Above {
				// A logarithmic scale has no color for zero, but the cell can still give its value.
				r.count(e.N)
				zeros = append(zeros, len(h.Cells))
				h.Cells = append(h.Cells, chart.Cell{X: column, Y: row, Value: math.NaN(), Text: []string{"0"}})
				continue
			}
			e, ok := r.estimate(point)
			if !ok {
				h.Cells = append(h.Cells, chart.Cell{X: column, Y: row, Value: math.NaN(), Text: []string{"–"}})
				continue
			}
			text := []string{r.brief(e.Value)}
			if e.Above {
				text[0] = "> " + text[0]
			}
			expected := r.expectation(point, Exactly)
			switch {
			case wide:
			case e.Rare && !e.Above:
				text = append(text, document.WhyNoInterval(e.JSON()))
			case e.Missing > 0:
				text = append(text, fmt.Sprintf("%d of %d runs", e.N, e.N+e.Missing))
			case expected != nil:
				text = append(text, "exp. "+r.brief(expected.Expected*r.unit[1].by))
				r.annotated[0] = true
			case e.Known() && e.Low < e.High:
				r.annotated[1] = true
				text = append(text, r.brief(e.Low)+" to "+r.brief(e.High))
			}
			h.Cells = append(h.Cells, chart.Cell{X: column, Y: row, Value: e.Value, Text: text})
		}
	}
	for _, c := range h.Cells {
		if !math.IsNaN(c.Value) {
			return []chart.Layer{h}
		}
	}
	if len(zeros) == 0 || len(r.panels) > 1 { // panels must keep their common scale
		return nil
	}
	// Nothing but zeros needs no logarithmic scale.
	h.Log = false
	for _, i := range zeros {
		h.Cells[i].Value = 0
	}
	return []chart.Layer{h}
}

// measureName returns the axis label of the plotted statistic, with its unit.
func (r *plotting) measureName() string {
	unit := r.unit[1].unit
	if r.distribution() {
		unit = r.unit[0].unit
	}
	if metric := r.t.Measures[r.y]; unit == metric.Unit && metric.Speaks() {
		unit = "" // as in the tables
	}
	return withUnit(r.statisticName(), unit)
}

// statisticName returns the statistic and the metric in words, such as "mean latency".
func (r *plotting) statisticName() string {
	m := runs.MetricLabel(r.t.Measures[r.y].Name)
	switch {
	case r.spec.Pooled:
		quantity, _ := r.pooledWords()
		return quantity
	case r.samples() && !r.plainMean():
		return "each run's " + m
	case r.samples():
		return m
	case r.stat == runs.Mean && r.pooled():
		return m
	case r.stat == runs.Mean && (r.t.Measures[r.y].IsPercentile() || r.t.Measures[r.y].IsMaximum()):
		return "mean of each run's " + m
	case r.stat == runs.Mean && (strings.Contains(m, ": ") || slices.Contains(strings.Fields(m), "mean")):
		return m // "mean db: waiting" would be hard to read
	case r.stat == runs.Nonzero:
		return "share of runs with " + m
	}
	return r.stat.String() + " " + m
}

// plainMean reports whether the tables show the average of the runs' own values. If they do not, the distribution of
// those values can lie far from the tables' estimate.
func (r *plotting) plainMean() bool {
	for point := range r.t.Points {
		if r.t.Ratio(point, r.y) {
			return false
		}
	}
	return !hasSamples(r.t, r.y)
}

// pooled reports whether the metric is a percentile of the pooled samples of all runs.
func (r *plotting) pooled() bool {
	for point := range r.t.Points {
		if r.t.Pooled(point, r.y) {
			return true
		}
	}
	return false
}

// withUnit adds a unit to a name, unless the name already says what is counted.
func withUnit(name, unit string) string {
	words := strings.Fields(strings.ReplaceAll(name, ",", ""))
	if unit == "" || slices.Contains(words, unit) {
		return name
	}
	return name + " (" + unit + ")"
}
