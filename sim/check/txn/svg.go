package txn

import (
	"fmt"
	"strings"

	"lightcone/internal/draw/svg"
)

// Dimensions of a diagram, in pixels and in characters.
const (
	margin     = 20
	gutter     = 40 // left of the boxes, for the edge that closes a cycle
	lineHeight = 18
	boxWidth   = 720
	boxChars   = 86
	labelChars = 76
)

// draw returns a diagram of an anomaly: its transactions from top to bottom, with an arrow for each step of a cycle.
func (a *analysis) draw(x *anomaly) []byte {
	var c canvas
	const left, axis = margin + gutter, margin + gutter + 40
	c.y = margin
	c.lines(margin, `font-weight="bold" font-size="15"`, x.title())
	if x.cycle == nil {
		c.lines(margin, "", wrap(x.summary, boxChars)...)
	}
	c.y += lineHeight
	top := c.y
	for i, t := range x.txns {
		body := wrap(strings.Join(a.microTexts(t), ", "), boxChars)
		c.Put(`<rect x="%d" y="%d" width="%d" height="%d" rx="6" fill="#f3f5f8" stroke="#66707c"/>`, left, c.y, boxWidth, (len(body)+1)*lineHeight+12)
		c.y += 2
		c.lines(left+12, `font-weight="bold"`, a.heading(t))
		c.lines(left+12, "", body...)
		c.y += 10
		if x.cycle == nil {
			c.y += lineHeight
			continue
		}
		s, from := x.cycle[i], c.y
		color := [...]svg.Markup{ww: "#9a4a00", wr: "#0b62a4", rw: "#b3203c", process: "#4a525c", realtime: "#4a525c"}[s.kind]
		c.y += 12
		c.lines(axis+16, `fill="`+color+`"`, wrap(s.kind.String()+": "+a.reason(s), labelChars)...)
		c.y += 22
		path, head := fmt.Sprintf("M%d %dV%d", axis, from, c.y-8), fmt.Sprintf("M%d %dl-5 -10h10z", axis, c.y)
		if i == len(x.txns)-1 {
			path = fmt.Sprintf("M%d %dV%dH%dV%dH%d", axis, from, c.y, margin, top+lineHeight, left-8)
			head = fmt.Sprintf("M%d %dl-10 -5v10z", left, top+lineHeight)
		}
		c.Put(`<path d="%s" fill="none" stroke="%s" stroke-width="2"/><path d="%s" fill="%[2]s"/>`, path, color, head)
	}
	width, height := left+boxWidth+margin, c.y+margin
	var whole svg.Writer
	whole.Put(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" font-family="monospace" font-size="13">`, width, height)
	whole.Put(`<rect width="%d" height="%d" fill="white"/>`, width, height)
	whole.Append(&c.Writer)
	whole.Put("</svg>")
	return whole.Bytes()
}

// canvas is an SVG body that grows downward.
type canvas struct {
	svg.Writer
	y int
}

func (c *canvas) lines(x int, attributes svg.Markup, lines ...string) {
	for _, line := range lines {
		c.y += lineHeight
		c.Put(`<text x="%d" y="%d" %s>%s</text>`, x, c.y, attributes, line)
	}
}

// wrap breaks text into lines of at most width characters, at spaces if it can.
func wrap(text string, width int) []string {
	var lines []string
	rest := []rune(text)
	for len(rest) > width {
		end := width
		for end > 0 && rest[end-1] != ' ' {
			end--
		}
		if end == 0 {
			end = width
		}
		lines, rest = append(lines, string(rest[:end])), rest[end:]
	}
	return append(lines, string(rest))
}
