package trace

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"lightcone/internal/draw/svg"
	"lightcone/internal/text/prose"
)

// point is a position in a diagram, in pixels from the top left corner.
type point struct{ x, y float64 }

// mul returns a*b, rounded so that it cannot be fused with a later addition. This keeps diagrams identical on every
// platform.
func mul(a, b float64) float64 { return float64(a * b) }

// toward returns the point at fraction f of the way from p to q.
func (p point) toward(q point, f float64) point {
	return point{p.x + mul(f, q.x-p.x), p.y + mul(f, q.y-p.y)}
}

// direction returns the unit vector from p to q and their distance.
func (p point) direction(q point) (d point, length float64) {
	dx, dy := q.x-p.x, q.y-p.y
	length = math.Sqrt(mul(dx, dx) + mul(dy, dy))
	if length == 0 {
		return point{1, 0}, 0
	}
	return point{dx / length, dy / length}, length
}

// along returns the point s pixels from p in direction d and t pixels to its side.
func (p point) along(d point, s, t float64) point {
	return point{p.x + mul(s, d.x) - mul(t, d.y), p.y + mul(s, d.y) + mul(t, d.x)}
}

// canvas writes SVG elements.
type canvas struct {
	svg.Writer
	taken map[cell]struct{}
	inked map[cell]struct{} // crossed by an arrow
}

// cell is a grid square that at most one label may occupy.
type cell struct{ x, y int }

const cellSize = 2

func newCanvas() *canvas {
	return &canvas{taken: map[cell]struct{}{}, inked: map[cell]struct{}{}}
}

// path writes a line through points.
func (c *canvas) path(class string, points ...point) {
	c.Put(`<path class="%v" d="M%v"/>`, class, coordinates(points, " ", "L"))
}

// polygon writes a filled shape.
func (c *canvas) polygon(class string, points ...point) {
	c.Put(`<polygon class="%v" points="%v"/>`, class, coordinates(points, ",", " "))
}

// coordinates lists points, with one separator within each point and another between them.
func coordinates(points []point, within, between string) string {
	pairs := make([]string, len(points))
	for i, p := range points {
		pairs[i] = svg.Pixels(p.x) + within + svg.Pixels(p.y)
	}
	return strings.Join(pairs, between)
}

func (c *canvas) circle(class string, p point, r float64) {
	c.Put(`<circle class="%v" cx="%v" cy="%v" r="%v"/>`, class, p.x, p.y, r)
}

func (c *canvas) rect(class string, p point, w, h float64) {
	c.Put(`<rect class="%v" x="%v" y="%v" width="%v" height="%v"/>`, class, p.x, p.y, max(w, 0), h)
}

// open begins a group, with a tooltip unless title is empty.
func (c *canvas) open(class, title string) {
	if title == "" {
		c.Put(`<g class="%v">`, class)
		return
	}
	c.Put(`<g class="%v"><title>%v</title>`, class, title)
}

func (c *canvas) close() { c.Put("</g>") }

// text writes a line of text whose baseline begins at p.
func (c *canvas) text(class string, p point, s string) { c.Text(class, p.x, p.y, s) }

// textAlong writes a line of text in direction d, centered on p.
func (c *canvas) textAlong(class string, p, d point, s string) {
	f := func(v float64) string { return strconv.FormatFloat(math.Round(mul(v, 1000))/1000, 'f', -1, 64) }
	c.Put(`<text class="%v mid" transform="matrix(%v %v %v %v %v %v)">%v</text>`,
		class, f(d.x), f(d.y), f(-d.y), f(d.x), p.x, p.y, s)
}

// widthOf estimates the width of a text at a font size.
func widthOf(s string, size float64) float64 {
	return mul(mul(0.56, size), float64(utf8.RuneCountInString(s)))
}

// wrap breaks s between words into lines no wider than width, where possible. It returns at least one line.
func wrap(s string, width, size float64) []string {
	return prose.Wrap(s, "", func(line string) bool { return widthOf(line, size) <= width })
}

// free reports whether a box has no text in it yet.
func (c *canvas) free(x, y, w, h float64) bool {
	for cx := int(x) / cellSize; cx <= int(x+w)/cellSize; cx++ {
		for cy := int(y) / cellSize; cy <= int(y+h)/cellSize; cy++ {
			if _, ok := c.taken[cell{cx, cy}]; ok {
				return false
			}
		}
	}
	return true
}

// take reserves a box, so that no text is placed in it.
func (c *canvas) take(x, y, w, h float64) {
	for cx := int(x) / cellSize; cx <= int(x+w)/cellSize; cx++ {
		for cy := int(y) / cellSize; cy <= int(y+h)/cellSize; cy++ {
			c.taken[cell{cx, cy}] = struct{}{}
		}
	}
}

// trace records that an arrow runs from a to b.
func (c *canvas) trace(a, b point) {
	d, length := a.direction(b)
	for s := 0.0; s < length; s += cellSize {
		q := a.along(d, s, 0)
		c.inked[cell{int(q.x) / cellSize, int(q.y) / cellSize}] = struct{}{}
	}
}

// ink returns the number of cells in a box that arrows cross.
func (c *canvas) ink(x, y, w, h float64) int {
	n := 0
	for cx := int(x) / cellSize; cx <= int(x+w)/cellSize; cx++ {
		for cy := int(y) / cellSize; cy <= int(y+h)/cellSize; cy++ {
			if _, ok := c.inked[cell{cx, cy}]; ok {
				n++
			}
		}
	}
	return n
}
