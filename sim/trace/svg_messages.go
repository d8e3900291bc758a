package trace

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/spell"
)

// drawMarks draws the highlights of marked events, beneath everything else.
func (p *drawing) drawMarks() {
	for i := range p.arrows {
		if a := &p.arrows[i]; a.mark >= 0 {
			from, to := p.ends(a)
			p.path("glow", from, to)
			if a.wait != nil {
				p.path("glow", point{p.x(a.x0) + waitLead, from.y}, from)
			}
		}
	}
	for i := range p.glyphs {
		g := &p.glyphs[i]
		if g.mark < 0 {
			continue
		}
		at := p.glyphAt(g)
		p.circle("ring", at, 9)
		p.badge(point{at.x + 10, at.y - 14}, g.mark)
	}
}

// badge writes the number of a mark near c.
func (p *drawing) badge(c point, mark int) {
	p.later(forMark, 0, func() {
		for _, d := range [...]point{{0, 0}, {0, 28}, {-20, 0}, {-20, 28}, {16, 0}, {0, -16}} {
			if at := (point{c.x + d.x, c.y + d.y}); p.free(at.x-6, at.y-6, 12, 12) && p.spend() {
				p.take(at.x-7, at.y-7, 14, 14)
				p.circle("badge", at, 7)
				p.text("badgetext", point{at.x, at.y + 3.2}, strconv.Itoa(mark+1))
				return
			}
		}
	})
}

// ends returns an arrow's endpoints. An arrow that is lost immediately, or whose outcome is not visible, slants
// slightly to the right.
func (p *drawing) ends(a *arrow) (from, to point) {
	if a.wait != nil {
		return p.releasedEnds(a)
	}
	from, to = p.at(a.from, a.x0), p.at(a.to, a.x1)
	if a.from == a.to {
		return from, to
	}
	if p.waitsVisibly(a) {
		to = p.queueEntry(a)
	}
	way := to.y - from.y
	from.y += mul(a.start, way)
	if a.end < 0 || a.lost {
		if to.x-from.x < 12 && to.x-from.x > -12 {
			to.x = from.x + 12
		}
		reach := mul(max(a.stop-a.start, 0), way)
		if a.end < 0 && a.x1 == a.x0 {
			reach = min(max(reach, -p.gap/2), p.gap/2)
		}
		to.y = from.y + reach
	}
	if a.send < 0 { // the transit time is unknown
		from = to.toward(point{to.x, p.laneY(a.from)}, 0.3)
		from.x -= 26
	}
	return from, to
}

func (p *drawing) drawArrows() {
	for i := range p.arrows {
		a := &p.arrows[i]
		p.open("message", p.tooltip(a))
		from, to := p.ends(a)
		p.trace(from, to)
		switch {
		case a.end < 0:
			p.path("open", from, to)
		case a.from == a.to:
			p.loop(a, from, to)
		case a.lost:
			p.lostArrow(a, from, to)
		case a.start < 1:
			p.delivered(a, from, to)
		}
		if p.waitsVisibly(a) {
			p.drawQueued(a, to)
		}
		p.close()
		if a.mark >= 0 && a.from != a.to {
			p.badge(from.toward(to, 0.5), a.mark)
		}
		p.labelArrow(a, from, to)
	}
}

func (p *drawing) tooltip(a *arrow) string {
	if a.end < 0 {
		return p.logLine(a.send)
	}
	s := p.logLine(a.end) + p.sel.aside(a.end)
	if a.like > 0 {
		s += p.sel.aside(a.send)
	}
	return s
}

// delivered draws the arrow of a delivered message. It is normally solid, dashed with two heads for a duplicate, and a
// zigzag for an altered message. A late message also gets a clock symbol.
func (p *drawing) delivered(a *arrow, from, to point) {
	d, length := from.direction(to)
	tip := from.along(d, max(length-4, 0), 0)
	line, head := "msg", "head"
	switch {
	case a.altered:
		p.zigzag(from, d, length-10)
		line, head = "alt", "althead"
		p.path(line, from.along(d, max(length-10, 0), 0), tip)
	case a.duplicate:
		p.path("dup", from, tip)
	default:
		p.path(line, from, tip)
	}
	p.head(head, tip, d)
	if a.duplicate {
		p.head(head, tip.along(d, -7, 0), d)
	}
	if a.late {
		p.clock(from.along(d, max(length-22, 8), 0))
	}
}

// head draws an arrowhead that points in direction d.
func (p *drawing) head(class string, tip, d point) {
	p.polygon(class, tip, tip.along(d, -8, 3.4), tip.along(d, -8, -3.4))
}

func (p *drawing) zigzag(from, d point, length float64) {
	points := []point{from}
	side := 3.5
	for s := 5.0; s < length; s += 5 {
		points = append(points, from.along(d, s, side))
		side = -side
	}
	p.path("alt", append(points, from.along(d, max(length, 0), 0))...)
}

// clock draws the symbol for a late message.
func (p *drawing) clock(c point) {
	p.take(c.x-6, c.y-6, 12, 12)
	p.circle("clock", c, 5.5)
	p.path("hand", point{c.x, c.y - 3.5}, c, point{c.x + 2.6, c.y + 1.4})
}

// lostArrow draws a message's path up to a cross where it was lost.
func (p *drawing) lostArrow(a *arrow, from, to point) {
	line := "lost"
	if a.duplicate {
		line = "lost dash"
	}
	p.path(line, from, to)
	p.path("cross", point{to.x - 4, to.y - 4}, point{to.x + 4, to.y + 4})
	p.path("cross", point{to.x - 4, to.y + 4}, point{to.x + 4, to.y - 4})
	p.take(to.x-4, to.y-4, 8, 8)
	tag := p.event(a.end).Cause.String()
	p.later(forLoss, 0, func() {
		if p.calm && p.near(tag, to, 200) {
			return
		}
		w := textWidth(tag)
		var places []point
		for _, dy := range [...]float64{4, 18, -10, 30, -22} {
			for _, x := range [...]float64{to.x + 8, to.x - w - 8, to.x - w/2} {
				if dy != 4 || x != to.x-w/2 {
					places = append(places, point{x, to.y + dy})
				}
			}
		}
		if p.fit("label losttext", tag, places...) {
			p.named[tag] = append(p.named[tag], to)
		}
	})
}

// loop draws a message from a node to itself.
func (p *drawing) loop(a *arrow, from, to point) {
	class := "msg"
	if a.lost {
		class = "lost"
	}
	p.Put(`<path class="%v" d="M%v %vC%v %v %v %v %v %v"/>`, class, from.x, from.y, from.x-8, from.y-24, to.x+14, to.y-24, to.x+3, to.y-4)
	p.head("head", point{to.x + 2, to.y - 3}, point{-0.5, 0.866})
}

// Limits on the whole text of a message as its label.
const (
	smallDiagram = 60 // arrows
	longestLabel = 24 // characters
)

// near reports whether a text has been written within the given distance of a point.
func (p *drawing) near(text string, at point, distance float64) bool {
	return slices.ContainsFunc(p.named[text], func(q point) bool {
		_, d := at.direction(q)
		return d < distance
	})
}

// labelArrow writes a message's type on its arrow. A small or full diagram has the whole text where that fits. Each type
// is labeled once before any is labeled again.
func (p *drawing) labelArrow(a *arrow, from, to point) {
	if a.from == a.to || a.start == 1 {
		return
	}
	name, mid := shortName(p.event(max(a.send, a.end)).Value), from.toward(to, 0.5)
	texts, apart := []string{name}, 140.0
	whole := !p.calm || len(p.arrows) <= smallDiagram && len(p.bundles) == 0 && len(a.label) <= longestLabel
	if whole {
		texts, apart = []string{spell.Shorten(a.label, 2*longestLabel, ellipsis), name}, 20
	}
	for i := range texts {
		if a.like > 0 {
			texts[i] = fmt.Sprintf("×%d %s", a.like+1, texts[i])
		}
	}
	done := false
	attempt := func(priority int, key string, apart float64) {
		p.later(priority, 0, func() {
			if !done && !p.near(key, mid, apart) && slices.ContainsFunc(texts, func(s string) bool { return p.labelAt(s, from, to) }) {
				done, p.named[name] = true, append(p.named[name], mid)
				p.named[a.label] = append(p.named[a.label], mid)
			}
		})
	}
	if a.mark >= 0 {
		attempt(forLoss, name, 0)
	}
	attempt(forFirstMessage, name, maxWidth)
	if whole {
		attempt(forNote, a.label, 200) // a broadcast is labeled once before its other copies are
	}
	if strings.HasSuffix(name, refusedSuffix) { // without its own label, a refusal would pass for a grant
		attempt(forNote, name, 0)
	}
	attempt(forMessage, name, apart)
}

// labelAt writes a text along an arrow, or next to a steep or short one, and reports whether there was room.
func (p *drawing) labelAt(text string, from, to point) bool {
	d, length := from.direction(to)
	if d.x < 0 {
		d = point{-d.x, -d.y}
	}
	var places []point
	for _, f := range [...]float64{0.5, 0.36, 0.64, 0.24, 0.76} {
		q := from.toward(to, f)
		if d.x > 0.55 && textWidth(text) <= length-14 && p.fitAlong("label", text, q.along(d, 0, -4), d) {
			return true
		}
		places = append(places, point{q.x + 6, q.y + 3}, point{q.x - textWidth(text) - 6, q.y + 3})
	}
	return p.fit("label", text, places...)
}

// drawHooks draws each timer as a line that leaves the lane where the timer was set. It returns to the lane with an
// arrowhead where the timer fired, or a bar where it was canceled.
func (p *drawing) drawHooks() {
	for i := range p.hooks {
		h := &p.hooks[i]
		from, to := p.at(h.row, h.x0), p.at(h.row, h.x1)
		rise := min(11, p.gap/3.5)
		p.open("timer", p.logLine(h.timeout))
		if to.x-from.x < 6 {
			from.x = to.x - 6
		}
		p.hookLine(from, to, rise)
		if h.fired {
			p.polygon("hookhead", point{to.x, to.y - 3}, point{to.x - 2.8, to.y - 8}, point{to.x + 2.8, to.y - 8})
		} else {
			p.path("hook", point{to.x - 4, to.y - 5}, point{to.x + 4, to.y - 5})
		}
		p.close()
		if h.fired && h.label != "" {
			text := spell.Shorten(h.label, 24, ellipsis)
			w := textWidth(text)
			p.later(forDetail, 0, func() {
				p.fit("label timertext", text, point{to.x - w - 4, to.y - rise - 2}, point{to.x + 4, to.y - rise + 2})
			})
		}
	}
}

// hookLine draws a timer's line. The middle of a long line is dotted.
func (p *drawing) hookLine(from, to point, rise float64) {
	const near = 40
	top := from.y - rise
	if to.x-from.x <= 3*near {
		p.Put(`<path class="hook" d="M%v %vV%vq0 -3 3 -3H%vq3 0 3 3V%v"/>`, from.x, from.y-2, top+3, to.x-3, to.y-5)
		return
	}
	p.Put(`<path class="hook" d="M%v %vV%vq0 -3 3 -3H%v"/>`, from.x, from.y-2, top+3, from.x+near)
	p.path("far", point{from.x + near, top}, point{to.x - near, top})
	p.Put(`<path class="hook" d="M%v %vH%vq3 0 3 3V%v"/>`, to.x-near, top, to.x-3, to.y-5)
}
