package figure

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The legend entries of a Caveats layer.
const (
	aboveLegend      = "lower bound: more than this"
	missingLegend    = "some runs have no value"
	noIntervalLegend = "no confidence interval"
)

const arrowLength vg.Length = 12

func (l caveats) check(p *Panel) []error {
	return about("caveats", l.Name).points(slices.Concat(l.Above, l.Missing, l.NoInterval), p.X, p.Y)
}

// extent adds nothing, since the series has the same points.
func (l caveats) extent(*extents) {}

func (l caveats) keys(*Panel) []key {
	var keys []key
	if len(l.Above) > 0 {
		keys = append(keys, key{text: aboveLegend, thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
			left, right, y := middle(r)
			drawArrow(c, vg.Point{X: (left + right) / 2, Y: y - arrowLength/2})
		}})
	}
	if len(l.Missing) > 0 {
		keys = append(keys, key{text: missingLegend, thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
			left, right, y := middle(r)
			drawRing(c, vg.Point{X: (left + right) / 2, Y: y})
		}})
	}
	if len(l.NoInterval) > 0 {
		keys = append(keys, key{text: noIntervalLegend, thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
			left, right, y := middle(r)
			drawDiamond(c, vg.Point{X: (left + right) / 2, Y: y})
		}})
	}
	return keys
}

func (l caveats) draw(p *pane) {
	mark := func(data []XY, drawMark func(*draw.Canvas, vg.Point)) {
		for _, e := range data {
			x := p.place(l.Name, e.X)
			if p.x.within(x) && p.y.within(e.Y) {
				drawMark(&p.Canvas, p.at(x, e.Y))
			}
		}
	}
	mark(l.Above, drawArrow)
	mark(l.Missing, drawRing)
	mark(l.NoInterval, drawDiamond)
}

func drawArrow(c *draw.Canvas, foot vg.Point) {
	const barb = 3
	line := draw.LineStyle{Color: black, Width: vg.Points(1)}
	tip := foot.Y + arrowLength
	c.StrokeLine2(line, foot.X, foot.Y, foot.X, tip)
	c.StrokeLine2(line, foot.X-barb, tip-barb, foot.X, tip)
	c.StrokeLine2(line, foot.X+barb, tip-barb, foot.X, tip)
}

func drawRing(c *draw.Canvas, center vg.Point) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: black, Radius: 5.5, Shape: draw.RingGlyph{}}, center)
}

func drawDiamond(c *draw.Canvas, center vg.Point) {
	const radius = 7
	x, y := center.X, center.Y
	corners := []vg.Point{{X: x - radius, Y: y}, {X: x, Y: y + radius}, {X: x + radius, Y: y}, {X: x, Y: y - radius}, {X: x - radius, Y: y}}
	c.StrokeLines(draw.LineStyle{Color: black, Width: vg.Points(0.7)}, corners)
}

// moreThan returns the words that precede the value of a series' point if it is a lower bound, and otherwise "".
func moreThan(p *Panel, series string, point XY) string {
	for _, layer := range layersOf(p) {
		if l, ok := layer.(caveats); ok && l.Name == series && slices.Contains(l.Above, point) {
			return "more than "
		}
	}
	return ""
}

// words leaves the lower bounds to the description of the series, so that none reads as an exact value there.
func (l caveats) words(p *Panel) string {
	var parts []string
	for _, e := range l.Missing {
		parts = append(parts, missingLegend+" at "+valueOn(p.X, e.X))
	}
	for _, e := range l.NoInterval {
		parts = append(parts, noIntervalLegend+" at "+valueOn(p.X, e.X))
	}
	if len(parts) == 0 {
		return ""
	}
	return called(l.Name) + strings.Join(parts, ", ")
}
