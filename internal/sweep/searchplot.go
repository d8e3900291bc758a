package sweep

import (
	"fmt"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/draw/figure"
	"lightcone/internal/input/sweepspec"
)

// limitFigureName is the base name of the plot of a search.
const limitFigureName = "limit"

// maxPlottedSeries keeps the plot of a search within a page.
const maxPlottedSeries = 6

// limitFigure draws a panel for each series and each metric that has a goal, with the values that meet all goals shaded.
func (w *Swept) limitFigure() (*figure.Figure, error) {
	h := w.Sweep.origin.search
	var metrics []string
	for _, g := range w.goals {
		if name := w.Table.Measures[g.metric].Name; !slices.Contains(metrics, name) {
			metrics = append(metrics, name)
		}
	}
	whole := &figure.Figure{Title: "Where " + goal.Subject(w.writtenGoals()) + " met"}
	whole.Caption = "Each point has all runs of its value; error bars: 95% confidence intervals"
	shown := min(len(h.series), maxPlottedSeries)
	if shown < len(h.series) {
		whole.Caption += fmt.Sprintf(". These are the first %d of %d searches", shown, len(h.series))
	}
	if shown > 1 {
		whole.Columns = len(metrics)
	}
	var undrawn error
	for i, e := range h.series[:shown] {
		for _, metric := range metrics {
			p := sweepspec.PlotSpec{X: w.found.Key, Y: metric, Kind: "points"}
			for f, l := range e.levels {
				p.Where = append(p.Where, sweepspec.FactorLevel{Factor: h.others[f].Name, Level: h.others[f].Levels[l].Label})
			}
			panel, err := w.limitPanel(p, h.span, w.found.Series[i])
			if err != nil { // as for a metric that the series lacks
				undrawn = err
				continue
			}
			whole.Panels = append(whole.Panels, panel)
		}
	}
	if whole.Panels == nil {
		return nil, undrawn
	}
	return whole, nil
}

// limitPanel draws the plot of a goal in one series, above the windows of the series.
func (w *Swept) limitPanel(p sweepspec.PlotSpec, span limit.Range, l limit.Limit) (figure.Panel, error) {
	f, err := w.goalFigure(p)
	if err != nil {
		return figure.Panel{}, err
	}
	scale, err := p.ScaleX(w.Table)
	if err != nil {
		return figure.Panel{}, err
	}
	position := func(value float64) float64 { return span.InBaseUnit(value) * scale }
	margin := 0.0
	if span.IsWhole { // a window of one count would have no width
		margin = 0.3
	}
	bands := figure.Bands{Name: "met"}
	for _, window := range l.Windows {
		bands.Spans = append(bands.Spans, figure.Band{From: position(window.From - margin), To: position(window.To + margin)})
	}
	// The usual axis takes the unit of the metric if both are times, and would then differ between the panels.
	f.X = figure.Axis{Label: p.X, Log: span.IsWide()}
	for _, v := range span.Scan() {
		f.X.Ticks = append(f.X.Ticks, figure.Tick{At: position(v), Label: span.Text(v)})
	}
	return figure.Panel{Title: l.Label, X: f.X, Y: f.Y, Layers: append([]figure.Layer{bands}, f.Layers...)}, nil
}
