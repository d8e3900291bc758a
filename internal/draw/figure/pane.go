package figure

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// pane is a panel that is being drawn. Its canvas is the data area.
type pane struct {
	draw.Canvas
	panel *Panel
	x, y  scale
	look  *look
	slots []string // the series that are drawn side by side within a category
	down  bool     // the categories of the vertical axis start at the top
}

// look assigns a style to each series of a figure.
type look struct{ series, forms []string }

// add gives a series a style, if it has none yet.
func (l *look) add(series, form string) {
	switch {
	case series != "":
		if !slices.Contains(l.series, series) {
			l.series = append(l.series, series)
		}
	case form != "" && !slices.Contains(l.forms, form):
		l.forms = append(l.forms, form)
	}
}

// style returns the style of the series, or of the closed form if the series has no name. If neither has a name, it
// returns the first series' style.
func (l *look) style(series, form string) style {
	switch {
	case series != "":
		return seriesStyle(l.numberOf(series))
	case form != "":
		return neutral(slices.Index(l.forms, form))
	}
	return seriesStyle(0)
}

// stores lists the protocols that are often compared. Each has the style of its index in every plot.
var stores = []string{"primary-backup", "quorum", "raft", "abd", "etcdraft", "kv"}

// numberOf returns the style of a series. A series that is no store takes the first style that is free.
func (l *look) numberOf(series string) int {
	if i := slices.Index(stores, series); i >= 0 {
		return i
	}
	number := -1
	for _, other := range l.series[:slices.Index(l.series, series)+1] {
		if slices.Contains(stores, other) {
			continue
		}
		for number++; number < len(stores) && slices.Contains(l.series, stores[number]); {
			number++
		}
	}
	return number
}

// at returns the position of a point on the canvas.
func (p *pane) at(x, y float64) vg.Point { return vg.Point{X: p.x.at(x), Y: p.y.at(y)} }

// slot returns the offset and width of a series within a category, in units of the category axis.
func (p *pane) slot(series string) (offset, wide float64) {
	i := slices.Index(p.slots, series)
	if i < 0 {
		return 0, 0.8
	}
	wide = 0.8 / float64(len(p.slots))
	return (float64(i)+0.5)*wide - 0.4, wide
}

// place returns the coordinate at which a series draws x: its slot within the category on a categorical axis, and x
// otherwise.
func (p *pane) place(series string, x float64) float64 {
	if !p.x.category {
		return x
	}
	offset, _ := p.slot(series)
	return x + offset
}

// stroke draws a line through points, clipped to the panel. Where the line is denser than the pixels, it draws a band.
func (p *pane) stroke(s draw.LineStyle, points []vg.Point) {
	for _, part := range stretchesOf(points) {
		if part.dense {
			p.band(s, part)
			continue
		}
		p.StrokeLines(s, p.ClipLinesXY(thinned(part.upper))...)
	}
}

// thinned drops points that are too close to the previous one to be visible, which keeps files with thousands of values
// small.
func thinned(points []vg.Point) []vg.Point {
	const near = 0.3
	var kept []vg.Point
	for i, at := range points {
		if n := len(kept); n > 0 && i < len(points)-1 {
			if d := at.Sub(kept[n-1]); d.X*d.X+d.Y*d.Y < near*near {
				continue
			}
		}
		kept = append(kept, at)
	}
	return kept
}

// box returns the rectangle between two corners, clipped to the panel. One that lies outside has a negative size.
func (p *pane) box(a, b vg.Point) vg.Rectangle {
	x0, x1 := min(a.X, b.X), max(a.X, b.X)
	y0, y1 := min(a.Y, b.Y), max(a.Y, b.Y)
	return vg.Rectangle{
		Min: vg.Point{X: max(x0, p.Min.X), Y: max(y0, p.Min.Y)},
		Max: vg.Point{X: min(x1, p.Max.X), Y: min(y1, p.Max.Y)},
	}
}

// interval draws an error bar, with a cap at each end that lies within the panel.
func (p *pane) interval(s style, x float64, e Estimate) {
	if !(e.Low < e.High) {
		return
	}
	line := draw.LineStyle{Color: s.color, Width: vg.Points(1)}
	at, low, high := p.x.at(x), p.y.at(e.Low), p.y.at(e.High)
	if at < p.Min.X-vg.Points(0.1) || at > p.Max.X+vg.Points(0.1) {
		return
	}
	from, to := max(low, p.Min.Y), min(high, p.Max.Y)
	if from > to {
		return
	}
	p.StrokeLine2(line, at, from, at, to)
	cap := vg.Points(2.5)
	for _, end := range []vg.Length{low, high} {
		if end >= p.Min.Y && end <= p.Max.Y {
			p.StrokeLine2(line, at-cap, end, at+cap, end)
		}
	}
}

// horizontalInterval draws the confidence interval of a point's x as an error bar, clipped to the panel.
func (p *pane) horizontalInterval(s style, e EstimateXY) {
	if !(e.Left < e.Right) || !p.y.within(e.Y) {
		return
	}
	line := draw.LineStyle{Color: s.color, Width: vg.Points(1)}
	left := p.at(e.Left, e.Y)
	right := p.at(e.Right, e.Y)
	p.stroke(line, []vg.Point{left, right})
	cap := vg.Point{Y: vg.Points(2.5)}
	for _, end := range []vg.Point{left, right} {
		p.stroke(line, []vg.Point{end.Sub(cap), end.Add(cap)})
	}
}

// key is a legend entry. Entries with the same text are merged and show all their samples.
type key struct {
	text         string
	series, form string // select the style
	thumb        func(c *draw.Canvas, r vg.Rectangle, s style)
}

// middle returns the horizontal line through the middle of a legend sample.
func middle(r vg.Rectangle) (x0, x1, y vg.Length) { return r.Min.X, r.Max.X, (r.Min.Y + r.Max.Y) / 2 }

func lineThumb(dashes func(style) []vg.Length, wide float64) func(*draw.Canvas, vg.Rectangle, style) {
	return func(c *draw.Canvas, r vg.Rectangle, s style) {
		x0, x1, y := middle(r)
		c.StrokeLine2(draw.LineStyle{Color: s.color, Width: vg.Points(wide), Dashes: dashes(s)}, x0, y, x1, y)
	}
}

func glyphThumb(c *draw.Canvas, r vg.Rectangle, s style) {
	x0, x1, y := middle(r)
	c.DrawGlyph(glyph(s, 3), vg.Point{X: (x0 + x1) / 2, Y: y})
}

func boxThumb(c *draw.Canvas, r vg.Rectangle, s style) {
	fillHatched(c, inset(r), s.color, s.hatch)
}

// inset returns a slightly smaller rectangle for a legend sample.
func inset(r vg.Rectangle) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: r.Min.X + 3, Y: r.Min.Y + 1}, Max: vg.Point{X: r.Max.X - 3, Y: r.Max.Y - 1}}
}

// panelsOf returns the figure's panels. There is always at least one.
func panelsOf(f *Figure) []Panel {
	if len(f.Panels) > 0 {
		return f.Panels
	}
	return []Panel{{X: f.X, Y: f.Y, Layers: f.Layers}}
}

// width is the default width of a figure.
const width = 14 * vg.Centimeter
