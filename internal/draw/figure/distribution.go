package figure

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"lightcone/internal/stats"
)

// curve returns the step function. For the complementary CDF, the last step drops to half an observation instead of
// zero, so that a logarithmic axis can show it.
func (l cdf) curve() []XY {
	sorted := slices.Sorted(slices.Values(l.Values))
	n := float64(len(sorted))
	if !l.Complement {
		xy := []XY{{X: sorted[0], Y: 0}}
		for i, x := range sorted {
			xy = append(xy, XY{X: x, Y: float64(i+1) / n})
		}
		return xy
	}
	xy := []XY{{X: sorted[0], Y: 1}}
	for i, x := range sorted {
		xy = append(xy, XY{X: x, Y: max(1-float64(i+1)/n, 0.5/n)})
	}
	return xy
}

// halfBand returns the half-width of the 95% simultaneous confidence band for n values.
func halfBand(n int) float64 { return math.Sqrt(math.Log(2/0.05) / (2 * float64(n))) }

func (l cdf) extent(r *extents) {
	for _, x := range l.Values {
		r.x.addPositive(x, r.logX)
	}
	if !r.logY {
		r.y.add(0)
	}
	if r.logY {
		r.y.add(0.5 / float64(len(l.Values)))
	}
	r.y.add(1)
	r.wishY |= toZero
}

func (l cdf) keys(*Panel) []key {
	dashes := func(s style) []vg.Length { return s.dashes }
	return []key{{text: l.Name, series: l.Name, thumb: lineThumb(dashes, 1.6)}}
}

func (l cdf) draw(p *pane) {
	curve := l.curve()
	if l.Band {
		l.band(p, curve)
	}
	p.steps(l.Name, curve)
}

func (l cdf) band(p *pane, curve []XY) {
	half := halfBand(len(l.Values))
	var edge, back []vg.Point
	before := curve[0].Y
	for _, e := range curve {
		for _, y := range []float64{before, e.Y} {
			edge = append(edge, p.at(e.X, min(y+half, 1)))
			back = append(back, p.at(e.X, max(y-half, 0)))
		}
		before = e.Y
	}
	slices.Reverse(back)
	if inside := p.ClipPolygonXY(thinned(append(edge, back...))); len(inside) > 2 {
		p.FillPolygon(translucent(p.look.style(l.Name, "").color), inside)
	}
}

// edges returns the bin edges, which span the panel. All histograms in a panel that do not set Bins share the same
// edges.
func (l histogram) edges(p *pane) []float64 {
	n := l.Bins
	for _, layer := range layersOf(p.panel) {
		if h, ok := layer.(histogram); ok && l.Bins == 0 {
			n = max(n, h.rule(p))
		}
	}
	low, high := p.x.min, p.x.max
	list := make([]float64, n+1)
	for i := range list {
		part := float64(i) / float64(n)
		list[i] = low + part*(high-low)
		if p.x.log {
			list[i] = low * math.Pow(high/low, part)
		}
	}
	list[n] = high
	return list
}

// rule returns the number of bins across the panel.
func (l histogram) rule(p *pane) int {
	at := make([]float64, len(l.Values))
	for i, v := range l.Values {
		at[i] = p.x.share(v)
	}
	slices.Sort(at)
	wide := 2 * (stats.InterpolatedQuantile(at, 0.75) - stats.InterpolatedQuantile(at, 0.25)) / math.Cbrt(float64(len(at)))
	if !(wide > 0) {
		return 20
	}
	return int(min(max(1/wide, 8), 40))
}

// shares returns the fraction of values in each bin. The last bin includes its upper edge.
func (l histogram) shares(edges []float64) []float64 {
	shares := make([]float64, len(edges)-1)
	for _, v := range l.Values {
		i, _ := slices.BinarySearch(edges, v)
		if i >= len(edges) || edges[i] != v || i == len(shares) {
			i--
		}
		if i >= 0 && i < len(shares) {
			shares[i] += 1 / float64(len(l.Values))
		}
	}
	return shares
}

func (l histogram) extent(r *extents) {
	for _, v := range l.Values {
		r.x.addPositive(v, r.logX)
	}
	r.wishX, r.wishY = r.wishX|flush, r.wishY|toZero
}

func (l histogram) heights(p *pane) []float64 { return l.shares(l.edges(p)) }

func (l histogram) keys(*Panel) []key { return []key{{text: l.Name, series: l.Name, thumb: boxThumb}} }

func (l histogram) draw(p *pane) {
	s := p.look.style(l.Name, "")
	edges := l.edges(p)
	line := []vg.Point{p.at(edges[0], 0)}
	var strokes vg.Path
	for i, share := range l.shares(edges) {
		a, b := p.at(edges[i], 0), p.at(edges[i+1], share)
		if box := p.box(a, b); share > 0 && box.Size().Y >= 0 {
			p.SetColor(translucent(s.color))
			p.Fill(box.Path())
			strokes = append(strokes, hatching(box, s.hatch, 5)...)
		}
		line = append(line, vg.Point{X: a.X, Y: b.Y}, b)
	}
	if len(strokes) > 0 {
		p.SetLineStyle(draw.LineStyle{Color: s.color, Width: vg.Points(0.5)})
		p.Stroke(strokes)
	}
	line = append(line, p.at(edges[len(edges)-1], 0))
	p.stroke(draw.LineStyle{Color: s.color, Width: vg.Points(1.4), Dashes: s.dashes}, line)
}
