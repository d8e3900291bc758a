package figure

import "lightcone/internal/draw/chart"

// drawn renders one layer of package chart.
type drawn interface {
	// check returns the errors in the layer.
	check(p *Panel) []error
	// extent adds the range that the axes must show.
	extent(r *extents)
	// draw renders the layer.
	draw(p *pane)
	// keys returns the layer's legend entries.
	keys(p *Panel) []key
	// words returns a text alternative for the layer.
	words(p *Panel) string
}

type (
	points    chart.Points
	line      chart.Line
	path      chart.Path
	caveats   chart.Caveats
	curve     chart.Curve
	rule      chart.Rule
	dots      chart.Dots
	rug       chart.Rug
	steps     chart.Steps
	cdf       chart.CDF
	histogram chart.Histogram
	bars      chart.Bars
	box       chart.Box
	violin    chart.Violin
	heat      chart.Heat
	lanes     chart.Lanes
	bands     chart.Bands
	notes     chart.Notes
)

// layersOf returns the renderers for a panel's layers.
func layersOf(p *Panel) []drawn {
	list := make([]drawn, len(p.Layers))
	for i, l := range p.Layers {
		switch l := chart.Plain(l).(type) {
		case chart.Points:
			list[i] = points(l)
		case chart.Line:
			list[i] = line(l)
		case chart.Path:
			list[i] = path(l)
		case chart.Caveats:
			list[i] = caveats(l)
		case chart.Curve:
			list[i] = curve(l)
		case chart.Rule:
			list[i] = rule(l)
		case chart.Dots:
			list[i] = dots(l)
		case chart.Rug:
			list[i] = rug(l)
		case chart.Steps:
			list[i] = steps(l)
		case chart.CDF:
			list[i] = cdf(l)
		case chart.Histogram:
			list[i] = histogram(l)
		case chart.Bars:
			list[i] = bars(l)
		case chart.Box:
			list[i] = box(l)
		case chart.Violin:
			list[i] = violin(l)
		case chart.Heat:
			list[i] = heat(l)
		case chart.Lanes:
			list[i] = lanes(l)
		case chart.Bands:
			list[i] = bands(l)
		case chart.Notes:
			list[i] = notes(l)
		}
	}
	return list
}
