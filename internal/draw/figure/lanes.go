package figure

import (
	"cmp"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

func stateName(s State, role string) string {
	if s == Leading && role != "" {
		return role
	}
	return [...]string{"up", "paused", "service up", "leader", "down", "outage"}[s]
}

const (
	laneHeight        vg.Length = 21
	labeledLaneHeight vg.Length = 35 // with room for a line of text above the bar
)

func (l lanes) downward(*Panel) bool { return true }

func (l lanes) tall(p *pane) vg.Length {
	room := vg.Length(0)
	for _, layer := range layersOf(p.panel) {
		if r, ok := layer.(roomy); ok {
			room += r.room(p)
		}
	}
	height := laneHeight
	if slices.ContainsFunc(l.Spans, func(s Span) bool { return s.Label != "" }) {
		height = labeledLaneHeight
	}
	return max(2, vg.Length(len(p.panel.Y.Categories)))*height + room
}

func (l lanes) extent(r *extents) {
	for _, s := range l.Spans {
		r.x.add(s.From)
		r.x.add(s.To)
	}
	r.wishX |= flush
}

func (l lanes) keys(*Panel) []key {
	var keys []key
	for state := Up; state <= Outage; state++ {
		if slices.ContainsFunc(l.Spans, func(s Span) bool { return s.State == state }) {
			keys = append(keys, key{text: stateName(state, l.Role), thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
				x0, x1, y := middle(r)
				l.drawState(c, state, x0+2, x1-2, y)
			}})
		}
	}
	return keys
}

func (l lanes) draw(p *pane) {
	for state := Up; state <= Outage; state++ {
		for _, s := range l.Spans {
			if s.State != state {
				continue
			}
			from, to := max(p.x.at(s.From), p.Min.X), min(p.x.at(s.To), p.Max.X)
			if s.To < p.x.min || s.From > p.x.max {
				continue
			}
			l.drawState(&p.Canvas, state, from, max(to, from+1.5), p.y.at(float64(s.Lane)))
		}
	}
	for lane := range p.panel.Y.Categories {
		l.drawLabels(p, lane)
	}
}

// drawLabels writes the labels of a lane above the middles of their spans, and moves them apart where they would overlap.
func (l lanes) drawLabels(p *pane, lane int) {
	const space = 6
	style := aligned(typeface(smallSize), text.XLeft, text.YBottom)
	spans := slices.DeleteFunc(slices.Clone(l.Spans), func(s Span) bool {
		return s.Lane != lane || s.Label == "" || s.To < p.x.min || s.From > p.x.max
	})
	slices.SortStableFunc(spans, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	lefts := make([]vg.Length, len(spans))
	free := p.Min.X + space/2
	for i, s := range spans {
		from := max(p.x.at(s.From), p.Min.X)
		to := min(p.x.at(s.To), p.Max.X)
		// A label that is wider than its span starts with it, and so keeps clear of a line that marks the span's cause.
		lefts[i] = max((from+to-style.Width(s.Label))/2, from+space/2, free)
		free = lefts[i] + style.Width(s.Label) + space
	}
	limit := p.Max.X
	bottom := p.y.at(float64(lane)) + 7
	for i, s := range slices.Backward(spans) {
		left := min(lefts[i], limit-style.Width(s.Label))
		limit = left - space
		p.SetColor(color.White)
		p.Fill(vg.Rectangle{Min: vg.Point{X: left - 1, Y: bottom}, Max: vg.Point{X: left + style.Width(s.Label) + 1, Y: bottom + smallSize}}.Path())
		p.FillText(style, vg.Point{X: left, Y: bottom}, s.Label)
	}
}

// drawState draws a state between from and to at height y.
func (l lanes) drawState(c *draw.Canvas, state State, from, to, y vg.Length) {
	bar := func(half vg.Length) vg.Rectangle {
		return vg.Rectangle{Min: vg.Point{X: from, Y: y - half}, Max: vg.Point{X: to, Y: y + half}}
	}
	switch state {
	case Up:
		c.StrokeLine2(draw.LineStyle{Color: black, Width: vg.Points(1.6)}, from, y, to, y)
	case Paused:
		c.SetColor(tint(orange, 0.15))
		c.Fill(bar(3).Path())
		c.StrokeLine2(draw.LineStyle{Color: black, Width: vg.Points(3), Dashes: dash(1, 2)}, from, y, to, y)
	case Serving:
		fillHatched(c, bar(4), green, plain)
	case Leading:
		fillHatched(c, bar(6), blue, tinted)
		l.letter(c, from, to, y)
	case Down:
		fillHatched(c, bar(4), grey, rising)
	case Outage:
		fillHatched(c, bar(6), vermillion, crossed)
	}
}

func (l lanes) letter(c *draw.Canvas, from, to, y vg.Length) {
	style := aligned(bold(smallSize), text.XCenter, text.YCenter)
	letter := strings.ToUpper(stateName(Leading, l.Role)[:1])
	if to-from > style.Width(letter)+2 {
		c.FillText(style, vg.Point{X: (from + to) / 2, Y: y}, letter)
	}
}

func (l bands) notes() notes {
	n := notes{}
	for _, b := range l.Spans {
		if b.Label != "" {
			n.Marks = append(n.Marks, Note{At: b.From, Text: b.Label})
		}
	}
	return n
}

func (l bands) room(p *pane) vg.Length { return l.notes().room(p) }

func (l bands) extent(*extents) {}

func (l bands) keys(*Panel) []key {
	if len(l.Spans) == 0 {
		return nil
	}
	return []key{{text: l.Name, thumb: func(c *draw.Canvas, r vg.Rectangle, _ style) {
		drawBand(c, inset(r), true, true)
	}}}
}

// drawBand draws an edge only where the band really begins or ends.
func drawBand(c *draw.Canvas, r vg.Rectangle, begins, ends bool) {
	c.SetColor(banded)
	c.Fill(r.Path())
	line := draw.LineStyle{Color: orange, Width: vg.Points(0.7), Dashes: dash(2, 2)}
	if begins {
		c.StrokeLine2(line, r.Min.X, r.Min.Y, r.Min.X, r.Max.Y)
	}
	if ends {
		c.StrokeLine2(line, r.Max.X, r.Min.Y, r.Max.X, r.Max.Y)
	}
}

func (l bands) draw(p *pane) {
	for _, b := range l.Spans {
		if b.To > p.x.min && b.From < p.x.max {
			box := p.box(vg.Point{X: p.x.at(b.From), Y: p.Min.Y}, vg.Point{X: p.x.at(b.To), Y: p.Max.Y})
			drawBand(&p.Canvas, box, p.x.within(b.From), p.x.within(b.To) && !b.IsOpen)
		}
	}
	l.notes().draw(p)
}
