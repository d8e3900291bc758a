package figure

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

func (l points) slotName() string { return l.Name }

func (l points) extent(r *extents) { extentOf(l.Data, r) }

// extentOf adds points and their intervals to r, skipping values that the axes cannot show.
func extentOf(data []Estimate, r *extents) {
	for _, e := range data {
		r.x.addPositive(e.X, r.logX)
		for _, y := range []float64{e.Y, e.Low, e.High} {
			r.y.addPositive(y, r.logY)
		}
	}
}

func (l points) keys(*Panel) []key { return []key{{text: l.Name, series: l.Name, thumb: glyphThumb}} }

func (l points) draw(p *pane) {
	s := p.look.style(l.Name, "")
	for _, e := range l.Data {
		x := p.place(l.Name, e.X)
		p.interval(s, x, e)
		if p.x.within(x) && p.y.within(e.Y) {
			p.DrawGlyphNoClip(glyph(s, 3), p.at(x, e.Y))
		}
	}
}

func (l line) slotName() string { return l.Name }

func (l line) extent(r *extents) { extentOf(l.Data, r) }

func (l line) keys(*Panel) []key {
	dashes := func(s style) []vg.Length { return s.dashes }
	return []key{{text: l.Name, series: l.Name, thumb: lineThumb(dashes, 1.6)}, {text: l.Name, series: l.Name, thumb: glyphThumb}}
}

// maxGlyphs is the maximum number of points that are marked on a line.
const maxGlyphs = 25

// maxMarkedByIndex is the length of the longest line on which every nth point is marked. Longer lines are time series,
// whose points may crowd in one place.
const maxMarkedByIndex = 200

// markEvenly draws glyphs at even distances along a line, and along the upper edge of its bands.
func (p *pane) markEvenly(s style, line []vg.Point) {
	gap := (p.Max.X - p.Min.X) / maxGlyphs
	next := p.Min.X
	for _, part := range stretchesOf(line) {
		for _, at := range part.upper {
			if at.X >= next && p.Contains(at) {
				p.DrawGlyphNoClip(glyph(s, 2.8), at)
				next = at.X + gap
			}
		}
	}
}

// drawCategories draws error bars instead of a band, since there are no values between two categories.
func (l line) drawCategories(p *pane) {
	s := p.look.style(l.Name, "")
	var joined []vg.Point
	for _, e := range l.Data {
		joined = append(joined, p.at(p.place(l.Name, e.X), e.Y))
	}
	p.stroke(draw.LineStyle{Color: s.color, Width: vg.Points(1.6), Dashes: s.dashes}, joined)
	points(l).draw(p)
}

func (l line) draw(p *pane) {
	if p.x.category {
		l.drawCategories(p)
		return
	}
	s := p.look.style(l.Name, "")
	var line, edge, back []vg.Point
	for _, e := range l.Data {
		line = append(line, p.at(e.X, e.Y))
		low, high := e.Low, e.High
		if !(low <= high) {
			low, high = e.Y, e.Y
		}
		edge, back = append(edge, p.at(e.X, high)), append(back, p.at(e.X, low))
	}
	if len(l.Data) == 1 { // a band would have no width
		p.interval(s, l.Data[0].X, l.Data[0])
	} else if !slices.Equal(edge, back) { // some point has a confidence interval
		upper, lower := envelope(edge, back)
		p.fillBetween(s.color, upper, lower)
	}
	p.stroke(draw.LineStyle{Color: s.color, Width: vg.Points(1.6), Dashes: s.dashes}, line)
	if len(line) > maxMarkedByIndex {
		p.markEvenly(s, line)
		return
	}
	every := (len(l.Data) + maxGlyphs - 1) / maxGlyphs
	for i := 0; i < len(l.Data); i += every {
		if e := l.Data[i]; p.x.within(e.X) && p.y.within(e.Y) {
			p.DrawGlyphNoClip(glyph(s, 2.8), line[i])
		}
	}
}

// vertical returns the points without their horizontal intervals.
func (l path) vertical() []Estimate {
	var data []Estimate
	for _, e := range l.Data {
		data = append(data, e.Estimate)
	}
	return data
}

func (l path) extent(r *extents) {
	extentOf(l.vertical(), r)
	for _, e := range l.Data {
		r.x.addPositive(e.Left, r.logX)
		r.x.addPositive(e.Right, r.logX)
	}
}

func (l path) keys(p *Panel) []key {
	if len(l.Data) == 1 {
		return points{Name: l.Name}.keys(p)
	}
	return line{Name: l.Name}.keys(p)
}

func (l path) draw(p *pane) {
	s := p.look.style(l.Name, "")
	var joined []vg.Point
	for _, e := range l.Data {
		joined = append(joined, p.at(e.X, e.Y))
		p.horizontalInterval(s, e)
	}
	p.stroke(draw.LineStyle{Color: s.color, Width: vg.Points(1.6), Dashes: s.dashes}, joined)
	points{Name: l.Name, Data: l.vertical()}.draw(p)
}

func (l curve) extent(r *extents) { extentOfXY(l.Data, r) }

func extentOfXY(data []XY, r *extents) {
	for _, e := range data {
		r.x.addPositive(e.X, r.logX)
		r.y.addPositive(e.Y, r.logY)
	}
}

// strokes reports whether the curve is drawn as a separate stroke for each category.
func (l curve) strokes(p *Panel) bool { return len(p.X.Categories) > 0 && len(p.Y.Categories) == 0 }

// line returns the line style of the curve.
func (l curve) line(p *Panel, s style) draw.LineStyle {
	switch {
	case l.strokes(p): // black, so that it shows on bars
		return draw.LineStyle{Color: black, Width: vg.Points(1.8)}
	case l.Bold:
		return draw.LineStyle{Color: s.color, Width: vg.Points(2.6)}
	}
	return draw.LineStyle{Color: s.color, Width: vg.Points(1.2), Dashes: s.form}
}

func (l curve) keys(p *Panel) []key {
	thumb := func(c *draw.Canvas, r vg.Rectangle, s style) {
		x0, x1, y := middle(r)
		c.StrokeLine2(l.line(p, s), x0, y, x1, y)
	}
	form := key{text: l.Form, form: l.Form, thumb: thumb}
	if l.Name == "" || l.strokes(p) {
		return []key{form}
	}
	return []key{{text: l.Name, series: l.Name, thumb: thumb}, form}
}

func (l curve) draw(p *pane) {
	if l.strokes(p.panel) {
		l.drawStrokes(p, l.line(p.panel, style{}))
		return
	}
	line := l.line(p.panel, p.look.style(l.Name, l.Form))
	points := make([]vg.Point, len(l.Data))
	for i, e := range l.Data {
		points[i] = p.at(e.X, e.Y)
	}
	p.stroke(line, points)
}

// drawStrokes draws a stroke for each category, as wide as the series' slot.
func (l curve) drawStrokes(p *pane, line draw.LineStyle) {
	offset, wide := 0.0, 0.8
	if l.Name != "" {
		offset, wide = p.slot(l.Name)
	}
	for _, e := range l.Data {
		if p.y.within(e.Y) {
			a, b := p.at(e.X+offset-wide*0.45, e.Y), p.at(e.X+offset+wide*0.45, e.Y)
			p.StrokeLine2(line, a.X, a.Y, b.X, b.Y)
		}
	}
}

func (l rule) extent(r *extents) {
	if l.Vertical {
		r.x.addPositive(l.At, r.logX)
	} else {
		r.y.addPositive(l.At, r.logY)
	}
}

func (l rule) keys(*Panel) []key {
	return []key{{text: l.Form, form: l.Form, thumb: func(c *draw.Canvas, r vg.Rectangle, s style) {
		line := draw.LineStyle{Color: s.color, Width: vg.Points(1.2), Dashes: s.form}
		x0, x1, y := middle(r)
		if l.Vertical {
			c.StrokeLine2(line, (x0+x1)/2, r.Min.Y, (x0+x1)/2, r.Max.Y)
			return
		}
		c.StrokeLine2(line, x0, y, x1, y)
	}}}
}

func (l rule) draw(p *pane) {
	s := p.look.style("", l.Form)
	line := draw.LineStyle{Color: s.color, Width: vg.Points(1.2), Dashes: s.form}
	switch {
	case l.Vertical && p.x.within(l.At):
		p.StrokeLine2(line, p.x.at(l.At), p.Min.Y, p.x.at(l.At), p.Max.Y)
	case !l.Vertical && p.y.within(l.At):
		p.StrokeLine2(line, p.Min.X, p.y.at(l.At), p.Max.X, p.y.at(l.At))
	}
}

func (l dots) extent(r *extents) { extentOfXY(l.Data, r) }

func (l dots) keys(*Panel) []key { return []key{{text: l.Name, series: l.Name, thumb: glyphThumb}} }

func (l dots) draw(p *pane) {
	g := glyph(p.look.style(l.Name, ""), 1.6)
	for _, e := range l.Data {
		if p.x.within(e.X) && p.y.within(e.Y) {
			p.DrawGlyphNoClip(g, p.at(e.X, e.Y))
		}
	}
}

// rugRoom is the height that a rug takes from the panel.
const rugRoom vg.Length = 12

func (l rug) room(*pane) vg.Length { return rugRoom }

func (l rug) extent(r *extents) {
	for _, x := range l.At {
		r.x.addPositive(x, r.logX)
	}
}

// rugMark draws a small cross. It is black, so that it does not seem to belong to a colored series.
func rugMark(c *draw.Canvas, at vg.Point) {
	const half = 2.5
	line := draw.LineStyle{Color: black, Width: vg.Points(0.9)}
	c.StrokeLine2(line, at.X-half, at.Y-half, at.X+half, at.Y+half)
	c.StrokeLine2(line, at.X-half, at.Y+half, at.X+half, at.Y-half)
}

func (l rug) keys(*Panel) []key {
	return []key{{text: l.Name, thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
		x0, x1, y := middle(r)
		rugMark(c, vg.Point{X: (x0 + x1) / 2, Y: y})
	}}}
}

func (l rug) draw(p *pane) {
	for _, x := range l.At {
		if p.x.within(x) {
			rugMark(&p.Canvas, vg.Point{X: p.x.at(x), Y: p.Max.Y - rugRoom/2})
		}
	}
}

func (l steps) extent(r *extents) {
	extentOfXY(l.Data, r)
	r.wishX |= flush
}

func (l steps) keys(*Panel) []key {
	return []key{{text: l.Name, series: l.Name, thumb: lineThumb(func(s style) []vg.Length { return s.dashes }, 1.6)}}
}

func (l steps) draw(p *pane) { p.steps(l.Name, l.Data) }

// steps draws a step function in the style of a series.
func (p *pane) steps(series string, data []XY) {
	s := p.look.style(series, "")
	var points []vg.Point
	before := math.NaN()
	for _, e := range data {
		if !math.IsNaN(before) {
			points = append(points, p.at(e.X, before))
		}
		points = append(points, p.at(e.X, e.Y))
		before = e.Y
	}
	p.stroke(draw.LineStyle{Color: s.color, Width: vg.Points(1.6), Dashes: s.dashes}, points)
}
