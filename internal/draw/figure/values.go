package figure

import (
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
)

// maxValues is the number of points up to which their values have room beside them.
const maxValues = 3

// fewEstimates returns the points of a panel that has only a few, all of one series. It returns nil for any other panel.
func fewEstimates(p *Panel) (data []Estimate, series string) {
	names := map[string]bool{}
	for _, layer := range layersOf(p) {
		switch l := layer.(type) {
		case points:
			series = l.Name
			data = append(data, l.Data...)
		case line:
			series = l.Name
			data = append(data, l.Data...)
		default:
			continue
		}
		names[series] = true
	}
	if len(names) != 1 || len(data) > maxValues {
		return nil, ""
	}
	return data, series
}

// writeValues writes the values beside a few points on a logarithmic axis, where they are hard to read off the ticks.
func (p *pane) writeValues() {
	if !p.panel.Y.Log {
		return
	}
	const gap vg.Length = 5
	data, series := fewEstimates(p.panel)
	for _, e := range data {
		x := p.place(series, e.X)
		if !p.x.within(x) || !p.y.within(e.Y) {
			continue
		}
		at := p.at(x, e.Y)
		style := aligned(typeface(smallSize), text.XLeft, text.YCenter)
		// The text stands toward the middle of the panel, so that it stays inside.
		side := vg.Length(1)
		if at.X > (p.Min.X+p.Max.X)/2 {
			side = -1
			style.XAlign = text.XRight
		}
		at.X += side * gap
		if next, ok := neighbor(data, e, side); ok { // the line to that point must not cross the text
			style.YAlign = text.YBottom
			if next.Y > e.Y {
				style.YAlign = text.YTop
				at.Y = max(at.Y, p.Min.Y+leading(style))
			}
		}
		p.FillText(style, at, moreThan(p.panel, series, XY{X: e.X, Y: e.Y})+valueIn(p.panel.Y.Label, e.Y))
	}
}

// neighbor returns the nearest point to the right of e or, if side is negative, to its left.
func neighbor(data []Estimate, e Estimate, side vg.Length) (nearest Estimate, ok bool) {
	distance := func(other Estimate) float64 { return float64(side) * (other.X - e.X) }
	for _, other := range data {
		if distance(other) > 0 && (!ok || distance(other) < distance(nearest)) {
			nearest = other
			ok = true
		}
	}
	return nearest, ok
}
