package sweepspec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/sweep/runs"
)

// Check validates the plot against a sweep's factors and metric names. measures may be nil if the metrics are not known
// before the runs.
func (p PlotSpec) Check(factors []runs.Factor, measures []string) error {
	t := &runs.Table{Factors: factors}
	if measures == nil {
		measures = p.Metrics()
	}
	for _, m := range measures {
		t.Measures = append(t.Measures, runs.Measure{Name: m})
	}
	_, err := p.resolve(t)
	return err
}

// Figure draws the plot from the results of a sweep, with expected values as dashed curves. The caption lists what
// could not be drawn, such as a point at which no run has the metric, or a zero on a logarithmic axis.
func (p PlotSpec) Figure(t *runs.Table, expected []Expectation) (*chart.Figure, error) {
	r, err := p.resolve(t)
	if err != nil {
		return nil, err
	}
	r.expected = expected
	r.measure()
	if r.across != nil {
		r.across.expected = expected
		r.across.measure()
	}
	if p.Log == "" {
		r.chooseAxes()
		r.allowRanges()
	}
	if p.Kind == "" && r.kind == "bars" && (r.nearlyAll() || p.Log == "" && r.log[1]) {
		r.kind = "points"
	}
	f := &chart.Figure{Shared: len(r.panels) > 1, Columns: min(len(r.panels), 2)}
	f.Width = r.frame.width
	f.Height = r.frame.height
	if !p.NoTitle {
		f.Title = cmp.Or(p.Title, r.title())
	}
	for _, levels := range r.panels {
		panel := chart.Panel{X: r.axisX(), Y: r.axisY(), Layers: r.layers(levels)}
		panel.X.Label = cmp.Or(p.XLabel, panel.X.Label)
		panel.Y.Label = cmp.Or(p.YLabel, panel.Y.Label)
		r.setRanges(&panel)
		if len(r.facets) > 0 {
			panel.Title = r.describe(r.facets, levels)
		}
		if len(panel.Layers) > 0 {
			f.Panels = append(f.Panels, panel)
		}
	}
	if len(f.Panels) == 0 {
		return nil, fmt.Errorf("experiments: %s: there is nothing to draw: %s", r.called(), strings.Join(r.omissions(), "; "))
	}
	if len(f.Panels) == 1 && len(r.facets) == 0 {
		f.X, f.Y, f.Layers, f.Panels = f.Panels[0].X, f.Panels[0].Y, f.Panels[0].Layers, nil
	}
	if !p.NoCaption {
		f.Caption = r.caption()
	}
	return f, nil
}

// ScaleX returns the factor that converts a level's value to its position on the horizontal axis of Figure.
func (p PlotSpec) ScaleX(t *runs.Table) (float64, error) {
	r, err := p.resolve(t)
	if err != nil {
		return 0, err
	}
	r.measure()
	return r.unit[0].by, nil
}

// hasIntervals reports whether the statistic usually has a confidence interval, so that its absence needs a mark.
func (r *plotting) hasIntervals() bool {
	return r.stat != runs.Min && r.stat != runs.Max && r.stat != runs.SD
}

// nearlyAll reports whether the metric is a share that is close to 100 % at every point, as availability usually is.
// Bars begin at zero, and would all look alike.
func (r *plotting) nearlyAll() bool {
	if !strings.HasPrefix(r.unit[1].unit, "%") {
		return false
	}
	const minimum = 0.9
	for point, levels := range r.t.Points {
		if r.drawn(levels) && r.t.Estimate(point, r.y, r.stat, runs.Confidence).Value < minimum {
			return false
		}
	}
	return true
}

// layers draws the series of a panel.
func (r *plotting) layers(panel []int) (layers []chart.Layer) {
	if r.kind == "heat" {
		return r.heat(panel)
	}
	var curves, marks []chart.Layer
	for i, setting := range r.settings(r.by, panel) {
		name := r.describe(r.by, setting)
		if len(r.spec.Legend) > 0 {
			name = r.spec.Legend[i]
		}
		if r.samples() {
			layers = append(layers, r.sampled(name, setting)...)
			continue
		}
		if name == "" && len(r.curves(name, setting)) > 0 {
			name = "measured"
		}
		if data := r.estimates(setting); len(data) > 0 {
			layers = append(layers, r.series(name, data)...)
			marks = append(marks, caveats(name, data, r.hasIntervals())...)
			curves = append(curves, r.curves(name, setting)...)
		}
	}
	return slices.Concat(layers, once(curves), marks)
}

// once merges the expected-value curves of several series into one unnamed curve if they are all identical.
func once(curves []chart.Layer) []chart.Layer {
	if len(curves) < 2 {
		return curves
	}
	first := curves[0].(chart.Curve)
	for _, c := range curves[1:] {
		if other := c.(chart.Curve); other.Form != first.Form || !slices.Equal(other.Data, first.Data) {
			return curves
		}
	}
	first.Name = ""
	return []chart.Layer{first}
}
