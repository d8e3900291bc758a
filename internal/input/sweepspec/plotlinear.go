package sweepspec

import (
	"math"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/sweep/runs"
)

// chooseAxes adapts the scales of the axes to the data, for a spec that does not set them.
func (r *plotting) chooseAxes() {
	if r.spec.Pooled {
		r.choosePooledAxes()
		return
	}
	if r.samples() {
		return
	}
	linear := !r.categories() && r.across == nil && r.linearData()
	if linear {
		r.log[0] = false
	}
	// Bars must begin at zero, but default ones can become points.
	if r.kind != "heat" && r.spec.Kind != "bars" {
		r.log[1] = r.spansDecades() && !linear
	}
}

// spansDecades reports whether the measured and expected values are so far apart that a linear axis would show the
// smaller ones as zero.
func (r *plotting) spansDecades() bool {
	var values []float64
	for point, levels := range r.t.Points {
		if !r.drawn(levels) {
			continue
		}
		if y := r.t.Estimate(point, r.y, r.stat, runs.Confidence).Value; !math.IsNaN(y) && !math.IsInf(y, 0) {
			values = append(values, y)
		}
	}
	if !wideRange(values) {
		return false
	}
	if share := strings.HasPrefix(r.unit[1].unit, "%"); share && slices.Max(values) > 0.5 {
		return false // the values near 100 % matter as much as those near 0
	}
	return !slices.ContainsFunc(r.expected, func(e Expectation) bool { return r.expects(&e) && e.Expected <= 0 })
}

// linearData reports whether the series are close to straight lines, which a logarithmic x axis would bend into what
// looks like exponential growth.
func (r *plotting) linearData() bool {
	const maxUnexplained = 0.05 // of the variance
	var total, linearError, logError float64
	for _, panel := range r.panels {
		for _, setting := range r.settings(r.by, panel) {
			data := r.finiteValues(setting)
			residual, variation := fitLine(data)
			total += variation
			linearError += residual
			for i := range data {
				data[i].X = math.Log(data[i].X)
			}
			residual, _ = fitLine(data)
			logError += residual
		}
	}
	if !r.log[0] { // the levels of x may not be positive
		logError = total
	}
	return linearError < logError && linearError <= maxUnexplained*total
}

// finiteValues returns the statistic of a series at each level of x that has one. It adds nothing to the caption.
func (r *plotting) finiteValues(setting []int) []chart.XY {
	var data []chart.XY
	for _, level := range r.order() {
		point, ok := r.at(setting, level)
		if !ok {
			continue
		}
		y := r.t.Estimate(point, r.y, r.stat, runs.Confidence).Value
		if !math.IsNaN(y) && !math.IsInf(y, 0) {
			data = append(data, chart.XY{X: r.position(level), Y: y})
		}
	}
	return data
}

// fitLine returns the sums of the squared distances from the least-squares line, and from the mean.
func fitLine(data []chart.XY) (residual, total float64) {
	if len(data) < 3 {
		return 0, 0 // two points are straight on any axis
	}
	var mean chart.XY
	for _, p := range data {
		mean.X += p.X
		mean.Y += p.Y
	}
	mean.X /= float64(len(data))
	mean.Y /= float64(len(data))
	var xx, xy, yy float64
	for _, p := range data {
		dx := p.X - mean.X
		dy := p.Y - mean.Y
		xx += float64(dx * dx)
		xy += float64(dx * dy)
		yy += float64(dy * dy)
	}
	return yy - xy*xy/xx, yy
}
