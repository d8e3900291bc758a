package trace

import (
	"cmp"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
)

// drawBands draws each partition with its duration, darker on the lanes of the smaller side.
func (p *drawing) drawBands() {
	for n := range p.bands {
		b := &p.bands[n]
		title := p.sentence(b.event)
		if isMadeUp(p.event(b.event).Text) {
			title = b.label
		}
		p.open("partition", title)
		var edge, back []point
		overhang := p.gap / 3
		for row := range p.lanes {
			y := p.laneY(row)
			x0, x1 := p.x(b.x0[row]), max(p.x(b.x1[row]), p.x(b.x0[row])+3)
			if row == 0 {
				edge, back = append(edge, point{x0, y - overhang}), append(back, point{x1, y - overhang})
			}
			edge, back = append(edge, point{x0, y}), append(back, point{x1, y})
			if row == len(p.lanes)-1 {
				edge, back = append(edge, point{x0, y + overhang}), append(back, point{x1, y + overhang})
			}
		}
		slices.Reverse(back)
		p.polygon("band", append(edge, back...)...)
		p.close()
		for row, apart := range b.apart {
			if apart {
				p.rect("apart", point{p.x(b.x0[row]), p.laneY(row) - overhang}, p.x(b.x1[row])-p.x(b.x0[row]), mul(2, overhang))
			}
		}
		p.labelBand(b)
	}
}

func (p *drawing) labelBand(b *band) {
	if len(p.lanes) == 0 {
		return
	}
	x, y := p.x(b.x0[0]), p.top-p.gap/3-5
	p.later(forFault, p.x(b.x1[0])-x, func() {
		for _, label := range [...]string{b.label, "partition " + p.names.sides(p.event(b.event).Cut), "partition"} {
			left := min(x+2, p.width-8-textWidth(label))
			if p.fit("label cuttext", label, point{left, y}, point{left, y - 14}, point{left, y - 28}) {
				return
			}
		}
	})
}

// drawLanes draws the nodes: up, down, paused, and their roles.
func (p *drawing) drawLanes() {
	for row, id := range p.lanes {
		y := p.laneY(row)
		p.take(0, y-4, p.width, 8)
		p.take(0, y-8, p.left-10, 16)
		p.text("name end", point{p.left - 12, y + 4}, spell.Shorten(p.marginName(id), 30, ellipsis))
		at := 0.0
		for _, s := range p.gaps(row) {
			p.drawLane(row, at, s.x0)
			at = max(at, s.x1)
		}
		p.drawLane(row, at, 1)
	}
	for i := range p.spans {
		p.drawSpan(&p.spans[i])
	}
	p.labelRoles()
}

// drawLane draws the lane of a running node, dashed where messages are not recorded.
func (p *drawing) drawLane(row int, from, to float64) {
	if p.sel.blind {
		return
	}
	thin := min(max(p.thinFrom(p.lanes[row]), from), to)
	if thin > from {
		p.path("lane", p.at(row, from), p.at(row, thin))
	}
	if to > thin {
		p.path("thin", p.at(row, thin), p.at(row, to))
	}
}

// gaps returns, in order, the spans of a lane during which its node is down or paused.
func (p *drawing) gaps(row int) []span {
	var gaps []span
	for _, s := range p.spans {
		if s.row == row && (s.state == spanDown || s.state == spanPaused) {
			gaps = append(gaps, s)
		}
	}
	slices.SortStableFunc(gaps, func(a, b span) int { return cmp.Compare(a.x0, b.x0) })
	return gaps
}

func (p *drawing) drawSpan(s *span) {
	from, to := p.at(s.row, s.x0), p.at(s.row, s.x1)
	switch s.state {
	case spanDown:
		p.open("crash", p.sentence(s.from))
		p.rect("down", point{from.x, from.y - 8}, max(to.x-from.x, 4), 16)
		p.take(from.x, from.y-8, max(to.x-from.x, 4), 16)
		if s.disk {
			p.disk(point{from.x + max(min((to.x-from.x)/2, 24), 12), from.y})
		}
		p.close()
	case spanPaused:
		p.open("pause", p.sentence(s.from))
		p.path("dots", from, to)
		p.close()
		p.later(forFault, 0, func() {
			p.fit("label faulttext", "paused", point{from.x + 6, from.y - 10}, point{from.x + 6, from.y + 19})
		})
	case spanRole:
		p.drawRole(s, to)
	case spanImpaired, spanLying:
		p.open("fault", p.sentence(s.from))
		p.saw(s.state, from, to)
		p.close()
		p.later(forFault, 0, func() {
			if s.label != "" {
				p.fit("label faulttext", spell.Shorten(s.label, 28, ellipsis), point{from.x + 3, from.y + 22}, point{from.x + 3, from.y - 14}, point{from.x + 3, from.y + 34}, point{from.x + 3, from.y - 25}, point{from.x + 40, from.y + 22})
			}
		})
	}
}

// saw draws a sawtooth below a lane for the duration of a lasting fault, or a square wave for a lie.
func (p *drawing) saw(state spanState, from, to point) {
	class, teeth := "ails", [...]string{"l4 -4", "l4 4"}
	if state == spanLying {
		class, teeth = "lies", [...]string{"v-4h4", "v4h4"}
	}
	var wave strings.Builder
	for i := range max(int((to.x-from.x)/4), 1) {
		wave.WriteString(teeth[i%2])
	}
	p.Put(`<path class="%v" d="M%v %v%v"/>`, class, from.x, from.y+8, wave.String())
}

// drawRole draws a thick lane in the role's color.
func (p *drawing) drawRole(s *span, to point) {
	p.open("role", p.sentence(s.from))
	class := p.looks.of(p.event(s.from).Role).class()
	at := s.x0
	for _, g := range p.gaps(s.row) { // down and paused spans take precedence
		if g.x1 <= at || g.x0 >= s.x1 {
			continue
		}
		if g.x0 > at {
			p.path(class, p.at(s.row, at), p.at(s.row, g.x0))
		}
		at = g.x1
	}
	if at < s.x1 {
		p.path(class, p.at(s.row, at), to)
	}
	p.close()
}

// labelRoles labels each run of spans in which a lane keeps one role.
func (p *drawing) labelRoles() {
	runs := make([][]*span, len(p.lanes))
	for i := range p.spans {
		s := &p.spans[i]
		if s.state != spanRole {
			continue
		}
		if run := runs[s.row]; len(run) > 0 && (p.event(run[0].from).Role != p.event(s.from).Role || run[len(run)-1].x1 < s.x0) {
			p.labelRun(run)
			runs[s.row] = nil
		}
		runs[s.row] = append(runs[s.row], s)
	}
	for _, run := range runs {
		if len(run) > 0 {
			p.labelRun(run)
		}
	}
}

// labelRun writes a role above its lane, with its status text: "leader, term 2". If the text changes too often to be
// read, it writes only the role.
func (p *drawing) labelRun(run []*span) {
	role, y := brief(p.event(run[0].from).Role), p.laneY(run[0].row)
	class, priority := "label", forRole
	if p.looks.of(p.event(run[0].from).Role).Leads {
		class, priority = "label leadtext", forLeader
	}
	write := func(text string, x0, x1 float64) bool {
		room := x1 - x0 - textWidth(text)
		places := []point{{min(x0+5, p.width-2-textWidth(text)), y - 10}}
		for shift := 20.0; shift < min(room, 200); shift += 15 {
			places = append(places, point{x0 + shift, y - 10})
		}
		return p.fit(class, text, places...) || p.fit(class, text, point{places[0].x, y + 19}, point{places[0].x, y - 24})
	}
	named := false
	for _, s := range run {
		x0, x1, status := p.x(s.x0), p.x(s.x1), brief(p.event(s.from).Text)
		text := strings.TrimSuffix(role+", "+status, ", ")
		switch {
		case textWidth(text)+5 <= x1-x0 && !named, s.x1 == 1 && len(run) == 1:
			named = true
			p.later(priority, x1-x0, func() { _ = write(text, x0, x1) || write(role, x0, x1) })
		case status != "" && (textWidth(status) <= x1-x0 || s.x1 == 1):
			p.later(forStatus, x1-x0, func() { _ = textWidth(text)+5 <= x1-x0 && write(text, x0, x1) || write(status, x0, x1) })
		}
	}
	x0, x1 := p.x(run[0].x0), p.x(run[len(run)-1].x1)
	if !named && (priority == forLeader || textWidth(role) <= x1-x0+10 || run[len(run)-1].x1 == 1) {
		p.later(priority, x1-x0, func() { write(role, x0, x1) })
	}
}

// disk draws the symbol for durable state.
func (p *drawing) disk(c point) {
	p.Put(`<path class="disk" d="M%v %vv8a5 2 0 0 0 10 0v-8"/>`, c.x-5, c.y-4)
	p.Put(`<ellipse class="disk" cx="%v" cy="%v" rx="5" ry="2"/>`, c.x, c.y-4)
}
