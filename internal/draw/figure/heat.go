package figure

import (
	"fmt"
	"image/color"
	"math"
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"lightcone/internal/draw/chart"
	"lightcone/internal/text/readable"
)

const (
	lightest = 0.06
	darkest  = 0.6 // on a darker blue, black numbers are hard to read before white ones are easy
)

// limits returns the values that map to the lightest and the darkest color.
func (l heat) limits() span {
	if l.Min != 0 || l.Max != 0 {
		return span{l.Min, l.Max, true}
	}
	var s span
	for _, c := range l.Cells {
		s.add(c.Value)
	}
	return s
}

// shade returns the color for a value.
func (l heat) shade(v float64, s span) color.RGBA {
	if math.IsNaN(v) {
		return color.RGBA{0xff, 0xff, 0xff, 0xff}
	}
	part := (v - s.min) / (s.max - s.min)
	if l.Log {
		part = math.Log(v/s.min) / math.Log(s.max/s.min)
	}
	if math.IsNaN(part) { // all values are equal
		part = 0
	}
	part = min(max(part, 0), 1)
	return tint(blue, lightest+part*(darkest-lightest))
}

func (l heat) extent(*extents) {}

func (l heat) tall(p *pane) vg.Length {
	most := 1
	for _, c := range l.Cells {
		most = max(most, len(c.Text))
	}
	row := vg.Length(most)*leading(typeface(smallSize)) + 10
	return max(90, row*vg.Length(len(p.panel.Y.Categories)))
}

func (l heat) keys(*Panel) []key {
	if l.Name == "" {
		return nil
	}
	s := l.limits()
	return []key{{text: fmt.Sprintf("%s: from %s (light) to %s (dark)", l.Name, valueIn(l.Name, s.min), valueIn(l.Name, s.max)), thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
		const steps = 6
		r = inset(r)
		w := r.Size().X / steps
		for i := range steps {
			x := r.Min.X + vg.Length(i)*w
			c.SetColor(tint(blue, lightest+(darkest-lightest)*float64(i)/(steps-1)))
			c.Fill(vg.Rectangle{Min: vg.Point{X: x, Y: r.Min.Y}, Max: vg.Point{X: x + w, Y: r.Max.Y}}.Path())
		}
	}}}
}

func (l heat) draw(p *pane) {
	s := l.limits()
	for _, c := range l.Cells {
		x, y := float64(c.X), float64(c.Y)
		box := p.box(p.at(x-0.5, y-0.5), p.at(x+0.5, y+0.5))
		ground := l.shade(c.Value, s)
		p.SetColor(ground)
		p.Fill(box.Path())
		p.SetLineStyle(draw.LineStyle{Color: color.White, Width: vg.Points(1.5)})
		p.Stroke(box.Path())
		label := c.Text
		if len(label) == 0 {
			label = []string{valueIn(l.Name, c.Value)}
		}
		l.write(p, box, label)
	}
}

// write draws the label of a cell, in smaller text if it does not fit.
func (l heat) write(p *pane, box vg.Rectangle, label []string) {
	x, y := (box.Min.X+box.Max.X)/2, (box.Min.Y+box.Max.Y)/2
	for i, line := range label {
		style := aligned(typeface(smallSize), text.XCenter, text.YCenter)
		if i == 0 && len(label) > 1 {
			style = aligned(bold(smallSize), text.XCenter, text.YCenter)
		}
		style.Color = color.Black
		for style.Width(line) > box.Size().X-3 && style.Font.Size > 5 {
			style.Font.Size -= 0.25
		}
		p.FillText(style, vg.Point{X: x, Y: y + leading(typeface(smallSize))*(vg.Length(len(label)-1)/2-vg.Length(i))}, line)
	}
}

// valueIn formats a value with three significant digits or, if its label has the unit %, with all its nines.
func valueIn(label string, v float64) string {
	if places := readable.SharePlaces(v, 100, 0); places > 1 && strings.Contains(label, "%") {
		return readable.Fixed(v, places)
	}
	return threeDigits(v)
}

// threeDigits formats a number with three significant digits.
func threeDigits(v float64) string {
	if a := math.Abs(v); a >= 1000 && a < 1e6 {
		return readable.Fixed(v, 0)
	}
	return chart.Brief(readable.Round(v, 3))
}
