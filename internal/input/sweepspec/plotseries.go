package sweepspec

import (
	"math"
	"slices"

	"lightcone/internal/draw/chart"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
)

// seriesPoint is a statistic at its position on the x axis.
type seriesPoint struct {
	runs.Estimate
	x        runs.Estimate // only Value is set, unless the horizontal axis has a metric
	afterGap bool          // no run has a value at the previous position
	constant bool          // every run has the same value
}

func (p seriesPoint) point() chart.Estimate {
	return chart.Estimate{X: p.x.Value, Y: p.Value, Low: p.Low, High: p.High}
}

func pointsOf(data []seriesPoint) []chart.Estimate {
	var points []chart.Estimate
	for _, p := range data {
		points = append(points, p.point())
	}
	return points
}

// series returns the layers for one series of estimates.
func (r *plotting) series(name string, data []seriesPoint) []chart.Layer {
	if r.across != nil {
		return r.paths(name, data)
	}
	points := pointsOf(data)
	switch r.kind {
	case "bars":
		return []chart.Layer{chart.Bars{Name: name, Data: points}}
	case "points":
		return []chart.Layer{chart.Points{Name: name, Data: points}}
	}
	return brokenLine(name, data)
}

// joinable splits a series into the segments that a line may join. A slope suggests a trend, so an estimate that
// incomplete runs could move, or that rests on too few events, stands alone. A point without any event is where a curve begins.
func joinable(data []seriesPoint) [][]seriesPoint {
	isFirm := func(e runs.Estimate) bool { return !e.Above && !e.Partial && (!e.Rare || e.Events == 0) }
	var segments [][]seriesPoint
	previousFirm := false
	for _, p := range data {
		firm := isFirm(p.Estimate) && isFirm(p.x)
		if !firm || !previousFirm || p.afterGap {
			segments = append(segments, nil)
		}
		last := len(segments) - 1
		segments[last] = append(segments[last], p)
		previousFirm = firm
	}
	return segments
}

// paths returns the layers for a series that has a metric on both axes.
func (r *plotting) paths(name string, data []seriesPoint) []chart.Layer {
	segments := joinable(data)
	if r.kind == "points" {
		segments = slices.Collect(slices.Chunk(data, 1))
	}
	var layers []chart.Layer
	for _, segment := range segments {
		path := chart.Path{Name: name}
		for _, p := range segment {
			path.Data = append(path.Data, chart.EstimateXY{Estimate: p.point(), Left: p.x.Low, Right: p.x.High})
		}
		layers = append(layers, path)
	}
	return layers
}

// brokenLine joins neighboring estimates.
func brokenLine(name string, data []seriesPoint) []chart.Layer {
	segments := joinable(data)
	var layers []chart.Layer
	var alone []chart.Estimate
	for _, segment := range segments {
		if len(segment) == 1 && len(segments) > 1 {
			alone = append(alone, segment[0].point())
		} else {
			layers = append(layers, chart.Line{Name: name, Data: pointsOf(segment)})
		}
	}
	if len(alone) > 0 {
		layers = append(layers, chart.Points{Name: name, Data: alone})
	}
	return layers
}

// caveats returns the layer that marks the incomplete estimates of a series, if it has any. If wantIntervals is true, it
// also marks the estimates from several runs that lack a confidence interval for any other reason than that they all
// have the same value.
func caveats(name string, data []seriesPoint, wantIntervals bool) []chart.Layer {
	marks := chart.Caveats{Name: name}
	for _, p := range data {
		at := chart.XY{X: p.x.Value, Y: p.Value}
		if p.Above {
			marks.Above = append(marks.Above, at)
		}
		if p.Missing > 0 {
			marks.Missing = append(marks.Missing, at)
		}
		if wantIntervals && math.IsNaN(p.Low) && (p.N > 1 && !p.constant || p.Rare) && !p.Above && !p.Partial {
			marks.NoInterval = append(marks.NoInterval, at)
		}
	}
	if marks.Above == nil && marks.Missing == nil && marks.NoInterval == nil {
		return nil
	}
	return []chart.Layer{marks}
}

// largest returns the maximum at a point, which is marked if any run there is incomplete.
func (r *plotting) largest(point int) runs.Estimate {
	return r.t.Estimate(point, r.y, runs.Max, runs.Confidence)
}

// incomplete returns the parts of the caption that count lower bounds and missing values.
func (r *plotting) incomplete() []string {
	if r.spec.Pooled {
		return nil
	}
	var points []int
	for point, levels := range r.t.Points {
		// The caption lists points without any value among the omissions.
		if r.drawn(levels) && len(r.t.Values(point, r.y)) > 0 {
			points = append(points, point)
		}
	}
	if r.samples() {
		return r.t.Incomplete(points, r.y, runs.Max)
	}
	parts := r.t.Incomplete(points, r.y, r.stat)
	if r.rare > 0 {
		parts = append(parts, "too few events"+r.atPoints(r.rare))
	}
	if r.tooShort > 0 {
		parts = append(parts, "the runs are too short to show the mean"+r.atPoints(r.tooShort))
	}
	return parts
}

// atPoints returns " at 2 points", or "" if the sweep has only one.
func (r *plotting) atPoints(n int) string {
	if len(r.t.Points) == 1 {
		return ""
	}
	return " at " + document.Counting(n, "point")
}

// estimates returns the data of one series: the plotted statistic at each value of the x-axis parameter.
func (r *plotting) estimates(setting []int) (data []seriesPoint) {
	afterGap := false
	for _, level := range r.order() {
		point, ok := r.at(setting, level)
		if !ok {
			continue
		}
		e, ok := r.estimate(point)
		x := runs.Estimate{Value: r.position(level)}
		hasX := true
		if r.across != nil {
			x, hasX = r.across.estimate(point)
		}
		if ok && hasX {
			values := r.t.Values(point, r.y)
			const rounding = 1e-12 // the same latencies, added up in another order
			constant := len(values) > 0 && slices.Max(values)-slices.Min(values) <= rounding*math.Abs(values[0])
			data = append(data, seriesPoint{Estimate: e, x: x, afterGap: afterGap, constant: constant})
		}
		afterGap = e.N == 0 || !hasX
	}
	return data
}
