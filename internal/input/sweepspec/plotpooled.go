package sweepspec

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/input/document"
	"lightcone/internal/stats/survival"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// tail is the pooled distribution at one point.
type tail struct {
	times  []float64 // ascending, in the metric's unit
	longer []float64 // the share of samples that exceed each time
	n      int       // the number of samples
	open   int       // the samples that are lower bounds
}

// tailAt pools the samples of a point's runs.
func (r *plotting) tailAt(point int) tail {
	var d tail
	if hasLengths(r.t, r.y) {
		d.times, d.longer = r.t.Survival(point, r.y)
		for _, row := range r.t.At(point) {
			if row.Lengths != nil && row.Lengths[r.y] != nil {
				open := sampleCount(row.Lengths[r.y].Open)
				d.open += open
				d.n += open + sampleCount(row.Lengths[r.y].Ended)
			}
		}
		return d
	}
	var all measure.Samples
	for _, row := range r.t.At(point) {
		if row.Percentiles != nil && row.Percentiles[r.y].Samples != "" {
			all.AddPacked(row.Percentiles[r.y].Samples)
		}
	}
	pooled := all.Pack()
	d.n = sampleCount(pooled)
	d.open, _ = pooled.Censored()
	// Without open intervals, the Kaplan-Meier curve is the empirical distribution.
	d.times, d.longer = survival.Pool([]*measure.Lengths{{Ended: pooled}}).Steps()
	for i := range d.times {
		d.times[i] *= 1000 // percentiles are in milliseconds
	}
	return d
}

func sampleCount(p measure.Packed) (count int) {
	for _, n := range p.Counts() {
		count += n
	}
	return count
}

// choosePooledAxes makes each axis logarithmic if the curves span a wide range on it.
func (r *plotting) choosePooledAxes() {
	var times, shares []float64
	for point, levels := range r.t.Points {
		if r.drawn(levels) {
			d := r.tailAt(point)
			times = append(times, d.times...)
			shares = append(shares, d.longer...)
		}
	}
	isZero := func(x float64) bool { return x == 0 }
	r.log[0] = wideRange(slices.DeleteFunc(times, isZero))
	r.log[1] = r.kind == "ccdf" && wideRange(slices.DeleteFunc(shares, isZero))
}

// pooledCurve draws the distribution of all samples at a point.
func (r *plotting) pooledCurve(name string, point int) []chart.Layer {
	d := r.tailAt(point)
	if d.n == 0 {
		_, sample := r.pooledWords()
		r.left = append(r.left, "no "+sample+located(r.t.Label(point)))
		return nil
	}
	var data []chart.XY
	add := func(time, longer float64) {
		share := longer
		if r.kind == "cdf" {
			share = 1 - longer
		} else if r.log[1] && share == 0 { // the last step must end on the axis, as that of chart.CDF does
			share = 0.5 / float64(d.n)
		}
		if (time > 0 || !r.log[0]) && (share > 0 || !r.log[1]) {
			data = append(data, chart.XY{X: time * r.unit[0].by, Y: share})
		}
	}
	if len(d.times) > 0 {
		start := d.times[0]
		if hasLengths(r.t, r.y) && !r.log[0] { // a survival curve begins at age 0
			start = 0
		}
		add(start, 1)
	}
	for i, time := range d.times {
		add(time, d.longer[i])
	}
	if len(data) == 0 {
		r.left = append(r.left, "no sample can be shown"+located(r.t.Label(point)))
		return nil
	}
	r.count(len(r.t.At(point)))
	r.pool.n += d.n
	r.pool.open += d.open
	return []chart.Layer{chart.Steps{Name: name, Data: data}}
}

// pooledWords returns the name of the quantity that was sampled, and a noun for one sample.
func (r *plotting) pooledWords() (quantity, sample string) {
	metric := r.t.Measures[r.y]
	label := runs.MetricLabel(metric.Name)
	switch {
	case runs.MetricID(metric.Name) == "mttr":
		return "outage length", "outage"
	case hasLengths(r.t, r.y):
		return strings.TrimSuffix(strings.TrimPrefix(label, "mean "), ", mean"), "interval"
	}
	if i := strings.LastIndex(label, ", "); i > 0 && metric.IsPercentile() {
		label = label[:i]
	}
	return label, "sample"
}

// pooledAxisY returns the vertical axis of a plot of pooled samples.
func (r *plotting) pooledAxisY() chart.Axis {
	_, sample := r.pooledWords()
	a := chart.Axis{Label: "share of " + sample + "s above", Log: r.log[1]}
	if r.kind == "cdf" {
		a.Label = "share of " + sample + "s at or below"
	}
	if !a.Log {
		a.Max = 1
	}
	return a
}

// pooledCaption counts the samples, and says how the unfinished ones are treated.
func (r *plotting) pooledCaption() string {
	_, sample := r.pooledWords()
	text := document.Counting(r.pool.n, sample) + " in all"
	switch {
	case r.pool.open == 0:
		return text
	case hasLengths(r.t, r.y):
		return fmt.Sprintf("%s; the estimate allows for %d still open when a run ended", text, r.pool.open)
	}
	return fmt.Sprintf("%s; %d got no response and count with their time so far, so the true tail is longer", text, r.pool.open)
}

// wideRange reports whether the values are all positive, and far enough apart for a logarithmic axis.
func wideRange(values []float64) bool {
	const factor = 30
	return len(values) > 0 && slices.Min(values) > 0 && slices.Max(values) >= factor*slices.Min(values)
}
