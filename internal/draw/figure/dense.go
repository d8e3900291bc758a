package figure

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A line that oscillates faster than the pixels can show would fill its area with ink and hide every other series. It
// would also take the rasterizer time that is quadratic in its strokes. Such a stretch is drawn as a band instead.
const (
	minSwing    vg.Length = 1 // a smaller change of direction disappears in the line's width
	densePeriod vg.Length = 4 // the strokes of a shorter period touch each other
	denseCycles           = 6 // fewer cycles in a row are spikes, which a line shows better
	edgeColumn  vg.Length = 3 // the edge of a band has at most one point in this width
)

// stretch is a part of a line: either points to join, or the edges of a band.
type stretch struct {
	upper, lower []vg.Point // both are the line itself unless dense is set
	dense        bool
}

// turn is a peak or a trough of a line.
type turn struct {
	index int // of its point
	peak  bool
}

// stretchesOf splits a line into dense and plain stretches. Neighbors share their end points.
func stretchesOf(points []vg.Point) []stretch {
	plain := func(part []vg.Point) stretch { return stretch{upper: part, lower: part} }
	if !slices.IsSortedFunc(points, func(a, b vg.Point) int { return cmp.Compare(a.X, b.X) }) {
		return []stretch{plain(points)} // a path that turns back has no upper and lower edge
	}
	var list []stretch
	from := 0
	for _, run := range denseRuns(points, turnsOf(points)) {
		band := stretch{upper: edgeOf(points, run, true), lower: edgeOf(points, run, false), dense: true}
		list = append(list, plain(points[from:run[0].index+1]), band)
		from = run[len(run)-1].index
	}
	return append(list, plain(points[from:]))
}

// turnsOf returns the visible peaks and troughs of a line, which alternate.
func turnsOf(points []vg.Point) []turn {
	var turns []turn
	var highest, lowest int // the candidates for the next peak and the next trough
	expects := func(peak bool) bool { return len(turns) == 0 || turns[len(turns)-1].peak != peak }
	for i, at := range points {
		if at.Y > points[highest].Y {
			highest = i
		}
		if at.Y < points[lowest].Y {
			lowest = i
		}
		switch {
		case expects(true) && points[highest].Y-at.Y >= minSwing:
			turns = append(turns, turn{index: highest, peak: true})
			lowest = i
		case expects(false) && at.Y-points[lowest].Y >= minSwing:
			turns = append(turns, turn{index: lowest})
			highest = i
		}
	}
	return turns
}

// denseRuns returns the runs of turns that lie too close together to draw. It looks at several cycles at once, so that
// one slow cycle in a noisy series does not interrupt the band.
func denseRuns(points []vg.Point, turns []turn) [][]turn {
	const window = 2 * denseCycles
	var runs [][]turn
	var start, end int // the first and last turn of the last run
	for first := 0; first+window < len(turns); first++ {
		last := first + window
		if points[turns[last].index].X-points[turns[first].index].X > denseCycles*densePeriod {
			continue
		}
		if len(runs) == 0 || first > end {
			runs = append(runs, nil)
			start = first
		}
		end = last
		runs[len(runs)-1] = turns[start : end+1]
	}
	return runs
}

// edgeOf returns the upper or lower edge of a band. It passes through the most extreme turn of each column, so the
// band keeps the line's maximum and minimum.
func edgeOf(points []vg.Point, run []turn, upper bool) []vg.Point {
	edge := []vg.Point{points[run[0].index]}
	column := math.NaN() // that of the edge's last turn
	for _, t := range run {
		if t.peak != upper {
			continue
		}
		at := points[t.index]
		last := &edge[len(edge)-1]
		if own := math.Floor(float64(at.X / edgeColumn)); own != column {
			edge = append(edge, at)
			column = own
		} else if upper == (at.Y > last.Y) {
			*last = at
		}
	}
	return append(edge, points[run[len(run)-1].index])
}

// band draws a dense stretch of a line.
func (p *pane) band(line draw.LineStyle, s stretch) {
	p.fillBetween(line.Color, s.upper, s.lower)
	line.Width /= 2 // the two edges together weigh as much as the line
	p.StrokeLines(line, p.ClipLinesXY(s.upper, s.lower)...)
}

// fillBetween shades the area between two lines, in a pale version of a color.
func (p *pane) fillBetween(c color.Color, upper, lower []vg.Point) {
	outline := slices.Concat(upper, lower)
	slices.Reverse(outline[len(upper):])
	if inside := p.ClipPolygonXY(outline); len(inside) > 2 {
		p.FillPolygon(translucent(color.RGBAModel.Convert(c).(color.RGBA)), inside)
	}
}

// envelope returns the outline of the area between two lines, without the zigzag of their dense stretches.
func envelope(high, low []vg.Point) (upper, lower []vg.Point) {
	for _, s := range stretchesOf(high) {
		upper = append(upper, s.upper...)
	}
	for _, s := range stretchesOf(low) {
		lower = append(lower, s.lower...)
	}
	return upper, lower
}
