package sweepspec

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/sweep/runs"
)

// axisX returns the horizontal axis. If x has few levels, they are the ticks.
func (r *plotting) axisX() chart.Axis {
	if r.distribution() {
		return chart.Axis{Label: r.measureName(), Log: r.log[0]}
	}
	if r.across != nil {
		return chart.Axis{Label: r.across.measureName(), Log: r.log[0]}
	}
	if r.x < 0 {
		return chart.Axis{Categories: []string{"all runs"}}
	}
	f := r.t.Factors[r.x]
	if r.categories() {
		return r.categoryAxis(r.x)
	}
	a := chart.Axis{Label: withUnit(r.factorName(r.x), r.unit[0].unit), Log: r.log[0]}
	const maxTicks = 8
	crowded := !a.Log && geometric(f.Levels)
	if len(f.Levels) <= maxTicks && !crowded {
		for _, level := range r.order() {
			at := r.position(level)
			a.Ticks = append(a.Ticks, chart.Tick{At: at, Label: chart.Number(at)})
		}
	}
	return a
}

// categoryAxis returns an axis with one category for each level of a factor.
func (r *plotting) categoryAxis(factor int) chart.Axis {
	a := chart.Axis{Label: r.factorName(factor), Categories: levelNames(r.t.Factors[factor])}
	if form, values := commonForm(a.Categories); form != "" {
		a.Label += ": " + form
		a.Categories = values
	}
	return a
}

// axisY returns the vertical axis.
func (r *plotting) axisY() chart.Axis {
	if r.spec.Pooled {
		return r.pooledAxisY()
	}
	switch r.kind {
	case "cdf":
		return chart.Axis{Label: "share of runs at or below", Log: r.log[1]}
	case "ccdf":
		return chart.Axis{Label: "share of runs above", Log: r.log[1]}
	case "histogram":
		return chart.Axis{Label: "share of runs"}
	case "heat":
		if len(r.spec.Legend) > 0 {
			return chart.Axis{Label: r.factorName(r.by[0]), Categories: r.spec.Legend}
		}
		return r.categoryAxis(r.by[0])
	}
	return chart.Axis{Label: r.measureName(), Log: r.log[1]}
}

// title returns the default title.
func (r *plotting) title() string {
	var by []string
	for _, f := range append(append([]int{}, r.by...), r.facets...) {
		by = append(by, r.factorName(f))
	}
	text := inProse(r.statisticName())
	if r.distribution() {
		text = "distribution of " + text
	} else if r.across != nil {
		text += " against " + inProse(runs.MetricLabel(r.t.Measures[r.across.y].Name))
		by = nil // two metrics fill the line, and the legend names the series
	} else if r.x >= 0 {
		text += " against " + r.factorName(r.x)
	}
	if len(by) > 0 {
		text += ", by " + strings.Join(by, " and ")
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// statisticLast matches a name that ends with its statistic, such as "latency, median".
var statisticLast = regexp.MustCompile(`^((?:success |commit )?latency), (mean|median|maximum|[0-9.]+th percentile)$`)

// inProse moves the statistic at the end of a name to the front: "median latency".
func inProse(name string) string {
	return statisticLast.ReplaceAllString(name, "$2 $1")
}

// caption gives the number of runs, the meaning of the confidence intervals, and anything that was omitted.
func (r *plotting) caption() string {
	parts := []string{r.runs()}
	if w := r.intervals(); w != "" {
		parts = append(parts, w)
	}
	if r.across != nil {
		parts = append(parts, r.pointOrder())
	}
	for i, level := range r.fixed {
		if level >= 0 {
			parts = append(parts, r.factorName(i)+" = "+r.t.Factors[i].Levels[level].Label)
		}
	}
	parts = append(parts, r.incomplete()...)
	if r.across != nil {
		parts = append(parts, r.across.aboutMetric(r.across.incomplete())...)
	}
	const limit = 3
	omissions := r.omissions()
	for i, l := range omissions {
		if i == limit {
			parts = append(parts, fmt.Sprintf("and %d more omitted", len(omissions)-limit))
			break
		}
		parts = append(parts, l)
	}
	return strings.Join(parts, "; ")
}

// pointOrder lists the levels of the factor x, which no axis shows if the horizontal one has a metric.
func (r *plotting) pointOrder() string {
	names := levelNames(r.t.Factors[r.x])
	var levels []string
	for _, level := range r.order() {
		levels = append(levels, names[level])
	}
	const maxLevels = 10
	if n := len(levels); n > maxLevels {
		levels = []string{levels[0], levels[1], "...", levels[n-1]}
	}
	return "points: " + r.factorName(r.x) + " = " + strings.Join(levels, ", ")
}

// omissions returns what could not be drawn on either axis, and why.
func (r *plotting) omissions() []string {
	if r.across == nil {
		return r.left
	}
	return slices.Concat(r.left, r.across.aboutMetric(r.across.left))
}

// aboutMetric starts each remark with the metric's name, for a caption that covers two metrics.
func (r *plotting) aboutMetric(remarks []string) []string {
	var named []string
	for _, remark := range remarks {
		named = append(named, r.statisticName()+": "+remark)
	}
	return named
}

func (r *plotting) runs() string {
	each := " per point"
	switch {
	case len(r.t.Factors) == 0:
		each = ""
	case r.kind == "heat":
		each = " per cell"
	case r.kind == "bars":
		each = " per bar"
	case r.samples():
		each = " each"
	}
	n := fmt.Sprint(r.low)
	if r.low < r.high {
		n += fmt.Sprintf(" to %d", r.high)
	}
	if r.high == 1 {
		return "1 run" + each
	}
	text := n + " runs" + each
	if len(r.t.Points) > 1 && beginWithOneSeed(r.t) {
		text += ", on the same seeds"
	}
	return text
}

// beginWithOneSeed reports whether all points have the same first seed. Those of a search do not.
func beginWithOneSeed(t *runs.Table) bool {
	for point := range t.Points {
		if rows := t.At(point); len(rows) > 0 && rows[0].Seed != t.Rows[0].Seed {
			return false
		}
	}
	return true
}

// intervals explains the marks that are drawn around the statistic.
func (r *plotting) intervals() string {
	if r.spec.Pooled {
		return r.pooledCaption()
	}
	if r.across != nil && (r.anyInterval || r.across.anyInterval) {
		return fmt.Sprintf("bars: %g %% confidence intervals of each metric", 100*runs.Confidence)
	}
	switch r.kind {
	case "cdf", "ccdf":
		if !r.banded {
			return "no confidence bands"
		}
		return "bands: 95 % confidence"
	case "box":
		return "box: quartiles and median, whiskers: up to 1.5 times the interquartile range, circles: outliers"
	case "violin":
		return "width: density, line: median, bar: quartiles"
	case "histogram":
		return ""
	case "heat":
		return r.small()
	}
	if !r.anyInterval {
		return "no confidence intervals"
	}
	around := map[string]string{"lines": "bands: ", "bars": "whiskers: "}[r.kind]
	if around == "" || r.kind == "lines" && r.categories() {
		around = "bars: "
	}
	return fmt.Sprintf("%s%g %% confidence intervals", around, 100*runs.Confidence)
}

// small explains the small print below the value in each cell of a heat map.
func (r *plotting) small() string {
	intervals := fmt.Sprintf("%g %% confidence intervals", 100*runs.Confidence)
	switch r.annotated {
	case [2]bool{true, true}:
		return "small print: expected values, otherwise " + intervals
	case [2]bool{true, false}:
		return "small print (exp.): expected values"
	case [2]bool{false, true}:
		return "small print: " + intervals
	}
	return ""
}
