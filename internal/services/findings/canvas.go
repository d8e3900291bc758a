package findings

import (
	"math"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/draw/svg"
	"lightcone/internal/text/prose"
)

// Lengths are in pixels.
const (
	pageWidth = 900
	margin    = 16
)

// The colors are Okabe and Ito's. The fills also differ in pattern, so they can be told apart without color.
const (
	ink, grey, pale = "#1a1a1a", "#595959", "#d9d9d9"
	blue, red       = "#0072b2", "#b84a00"
	faultFill       = "#fdf0d0"
	workFill        = blue
	goodFill        = "#3cb08f"
	waitFill        = "url(#wait)"
	othersFill      = "url(#others)"
	errorFill       = "url(#error)"
	patterns        = `<defs>
<pattern id="wait" width="5" height="5" patternUnits="userSpaceOnUse"><rect width="5" height="5" fill="#e69f00"/><circle cx="2.5" cy="2.5" r="1" fill="#fff"/></pattern>
<pattern id="others" width="6" height="6" patternUnits="userSpaceOnUse"><rect width="6" height="6" fill="#dff0fb"/><path d="M0 6L6 0" stroke="#3d9bd1"/></pattern>
<pattern id="error" width="6" height="6" patternUnits="userSpaceOnUse"><rect width="6" height="6" fill="#fbe0cc"/><path d="M0 6L6 0M0 0L6 6" stroke="#d55e00"/></pattern>
</defs>`
)

// Text styles, which can be concatenated.
const (
	plain    svg.Markup = ""
	bold     svg.Markup = ` font-weight="bold"`
	small    svg.Markup = ` font-size="10"`
	faint    svg.Markup = ` fill="` + grey + `"`
	alarm    svg.Markup = ` fill="` + red + `"`
	centered svg.Markup = ` text-anchor="middle"`
	flush    svg.Markup = ` text-anchor="end"`
)

// canvas is an SVG figure that is drawn from the top down. Its coordinates are integers, so the output is the same on
// every platform.
type canvas struct {
	svg.Writer
	title    string
	width, y int // y is where the next element goes
}

func newCanvas(width int, title, caption string) *canvas {
	c := &canvas{title: title, width: width, y: 34}
	c.text(margin, 26, bold+` font-size="15"`, title)
	c.paragraph(margin, faint, caption)
	return c
}

func (c *canvas) text(x, y int, style svg.Markup, s string) {
	c.Put(`<text x="%d" y="%d"%s>%s</text>`, x, y, style, s)
}

func (c *canvas) rect(x, y, w, h int, fill string) {
	if w > 0 {
		c.Put(`<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`, x, y, w, h, fill)
	}
}

func (c *canvas) line(x1, y1, x2, y2 int, color string) {
	c.Put(`<path d="M%d %dL%d %d" stroke="%s"/>`, x1, y1, x2, y2, color)
}

// titled draws something with a tooltip.
func (c *canvas) titled(title string, draw func()) {
	c.Put(`<g><title>%s</title>`, title)
	draw()
	c.Put(`</g>`)
}

// paragraph writes text, wrapped over as many lines as it needs.
func (c *canvas) paragraph(x int, style svg.Markup, s string) {
	room := c.width - margin - x
	if strings.TrimSpace(s) == "" {
		return
	}
	for _, line := range prose.Wrap(s, "", func(line string) bool { return widthOf(line) <= room }) {
		c.text(x, c.y+12, style, fit(line, room))
		c.y += 16
	}
}

// key is an entry of a legend.
type key struct{ fill, meaning string }

func (c *canvas) legend(keys ...key) {
	x := margin
	for _, k := range keys {
		c.rect(x, c.y+8, 18, 12, k.fill)
		c.text(x+23, c.y+18, plain, k.meaning)
		x += 36 + widthOf(k.meaning)
	}
	c.y += 28
}

// axis draws a time axis from 0 to ns nanoseconds at the current position.
func (c *canvas) axis(left, width int, ns float64) {
	size, unit := unitOf(ns)
	step := roundUp(max(ns, 1) / size / 10)
	c.line(left, c.y, left+width, c.y, grey)
	for i := range int(ns/size/step+1e-9) + 1 {
		x := left + scaled(float64(i)*step*size, ns, width)
		c.line(x, c.y, x, c.y+4, grey)
		c.text(x, c.y+16, small+centered+faint, number(float64(i)*step)+" "+unit)
	}
	c.y += 24
}

func (c *canvas) figure(name, alt string) report.Figure {
	var whole canvas
	whole.Put(`<svg xmlns="http://www.w3.org/2000/svg" role="img" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d">`, c.width, c.y+margin)
	whole.Put(`<title>%s</title><desc>%s</desc>%s`, c.title, alt, svg.Markup(patterns))
	whole.rect(0, 0, c.width, c.y+margin, "#fff")
	whole.Put(`<g font-family="Helvetica, Arial, 'Liberation Sans', sans-serif" font-size="12" fill="%s">`, ink)
	whole.Append(&c.Writer)
	whole.Put("</g></svg>")
	return report.Figure{Name: name, Caption: c.title, Alt: alt, SVG: whole.Bytes()}
}

// scaled returns length times value/most, rounded and capped at length.
func scaled(value, most float64, length int) int {
	return int(math.Round(min(per(value, most), 1) * float64(length)))
}

// roundUp returns the smallest number in the series 0.001, 0.002, 0.005, 0.01, ... that is at least x.
func roundUp(x float64) float64 {
	for power := -3; ; power++ {
		for _, n := range []float64{1, 2, 5} {
			if round := n * math.Pow10(power); !(round < x) {
				return round
			}
		}
	}
}

// widthOf returns an approximate upper bound on the width of text at the default size.
func widthOf(s string) (width int) {
	for _, r := range s {
		switch {
		case r >= 0x1100 || strings.ContainsRune("MWmw@%", r):
			width += 12
		case strings.ContainsRune(" .,:;'/()-fijlrt", r):
			width += 4
		case r >= 'A' && r <= 'Z' || r > 0x7f:
			width += 9
		default:
			width += 7
		}
	}
	return width
}

// fit shortens text to a width by cutting its middle, since long names often differ only at their ends.
func fit(s string, width int) string {
	r := []rune(s)
	for keep := min(len(r)-1, width/4); keep > 0 && widthOf(s) > width; keep-- {
		s = string(r[:keep-keep/2]) + "…" + string(r[len(r)-keep/2:])
	}
	return s
}
