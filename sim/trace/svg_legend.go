package trace

import (
	"slices"
	"strconv"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// legendItem is a symbol and its meaning.
type legendItem struct {
	draw func(p *drawing, at point) // draws about 28 pixels to the right of at
	says string
}

// footLine is a line below the diagram, with either legend items or text.
type footLine struct {
	items []legendItem
	words string
	mark  int // the mark that this text captions; otherwise the constant unmarked or continued
}

const footStep = 20

// footLines collects the lines below the diagram: the captions of marks, a legend of the symbols used, and notes on
// omissions.
func (p *drawing) footLines() []footLine {
	var lines []footLine
	for n, m := range p.o.Marks {
		if p.sel.pointed(m) {
			lines = append(lines, p.wrapped(m.Caption, n)...)
		}
	}
	if !p.o.NoLegend {
		line, x := footLine{mark: -1}, 16.0
		for _, item := range p.legend() {
			w := 48 + textWidth(item.says)
			if x+w > p.width-8 && len(line.items) > 0 {
				lines = append(lines, line)
				line, x = footLine{mark: -1}, 16
			}
			line.items = append(line.items, item)
			x += w
		}
		if len(line.items) > 0 {
			lines = append(lines, line)
		}
	}
	for _, n := range p.notes {
		lines = append(lines, p.wrapped(n, unmarked)...)
	}
	return lines
}

// unmarked is the mark of text that is not a caption, and continued is the mark of a caption's later lines.
const (
	unmarked  = -1
	continued = -2
)

// wrapped breaks text into lines that fit the diagram.
func (p *drawing) wrapped(words string, mark int) []footLine {
	var lines []footLine
	for _, line := range wrap(words, p.width-48, 11) {
		lines = append(lines, footLine{words: spell.Shorten(line, int((p.width-48)/6), ellipsis), mark: mark})
		if mark != unmarked {
			mark = continued
		}
	}
	return lines
}

func (p *drawing) footHeight() float64 { return mul(footStep, float64(len(p.foot))) + 12 }

func (p *drawing) drawFoot() {
	y := p.axisY() + 56
	p.open("legend", "")
	for _, line := range p.foot {
		x := 16.0
		switch {
		case line.mark >= 0:
			p.circle("badge", point{x + 8, y - 4}, 7)
			p.text("badgetext", point{x + 8, y - 0.8}, strconv.Itoa(line.mark+1))
			p.text("caption", point{x + 22, y}, line.words)
		case line.mark == continued:
			p.text("caption", point{x + 22, y}, line.words)
		case line.words != "":
			p.text("sub", point{x, y}, line.words)
		}
		for _, item := range line.items {
			item.draw(p, point{x, y - 4})
			p.text("caption", point{x + 34, y}, item.says)
			x += 48 + textWidth(item.says)
		}
		y += footStep
	}
	p.close()
}

// legend returns the symbols that the diagram uses.
func (p *drawing) legend() []legendItem {
	var items []legendItem
	add := func(occurs bool, says string, draw func(*drawing, point)) {
		if occurs {
			items = append(items, legendItem{draw, says})
		}
	}
	right := func(at point) point { return point{at.x + 28, at.y} }
	p.legendArrows(add, right)
	p.legendHolds(add)
	p.legendJobs(add)
	timers, stopped := false, false
	for i := range p.hooks {
		timers = timers || p.hooks[i].fired
		stopped = stopped || !p.hooks[i].fired
	}
	hook := func(p *drawing, at point) {
		p.Put(`<path class="hook" d="M%v %vv-8q0 -3 3 -3h15q3 0 3 3v4"/>`, at.x+2, at.y+6)
	}
	add(timers, "timer, set and fired", func(p *drawing, at point) {
		hook(p, at)
		p.polygon("hookhead", point{at.x + 23, at.y + 6}, point{at.x + 20, at.y}, point{at.x + 26, at.y})
	})
	add(stopped, "timer, set and stopped", func(p *drawing, at point) {
		hook(p, at)
		p.path("hook", point{at.x + 19, at.y + 1}, point{at.x + 27, at.y + 1})
	})
	p.legendStates(add, right)
	p.legendSigns(add)
	return items
}

type addItem = func(occurs bool, says string, draw func(*drawing, point))

func (p *drawing) legendArrows(add addItem, right func(point) point) {
	var plain, duplicate, late, altered, lost, open bool
	for i := range p.arrows {
		a := &p.arrows[i]
		lost = lost || a.lost
		open = open || a.end < 0
		if !a.lost && a.end >= 0 {
			duplicate, late, altered = duplicate || a.duplicate, late || a.late, altered || a.altered
			plain = plain || !a.duplicate && !a.altered
		}
	}
	sample := func(a arrow) func(*drawing, point) {
		return func(p *drawing, at point) { p.delivered(&a, at, right(at)) }
	}
	add(plain, "message", sample(arrow{}))
	for i, says := range [...]string{"routine messages from the lane above", "routine messages, mostly lost"} {
		add(slices.ContainsFunc(p.bundles, func(b bundle) bool { return b.lossy() == (i == 1) }), says, func(p *drawing, at point) {
			p.rect([...]string{"routine", "lossy"}[i], point{at.x, at.y - 7}, 28, 14)
		})
	}
	add(lost, "lost message, with the cause", func(p *drawing, at point) {
		end := point{at.x + 20, at.y}
		p.path("lost", at, end)
		p.path("cross", point{end.x - 4, end.y - 4}, point{end.x + 4, end.y + 4})
		p.path("cross", point{end.x - 4, end.y + 4}, point{end.x + 4, end.y - 4})
	})
	add(duplicate, "duplicate", sample(arrow{duplicate: true}))
	add(late, "late: arrived after its timeout", sample(arrow{late: true}))
	add(altered, "corrupted or Byzantine", sample(arrow{altered: true}))
	add(open, "still in flight", func(p *drawing, at point) {
		p.path("open", at, point{at.x + 20, at.y})
	})
}

func (p *drawing) legendStates(add addItem, right func(point) point) {
	var down, disk, pausing, impaired, lying bool
	for i := range p.spans {
		s := &p.spans[i]
		down = down || s.state == spanDown
		disk = disk || s.disk
		pausing = pausing || s.state == spanPaused
		impaired = impaired || s.state == spanImpaired
		lying = lying || s.state == spanLying
	}
	add(p.thins(), "only faults and roles are recorded", func(p *drawing, at point) {
		p.rect("wash", point{at.x, at.y - 7}, 28, 14)
		p.path("thin", at, right(at))
	})
	add(down, "down: volatile state is lost", func(p *drawing, at point) { p.rect("down", point{at.x, at.y - 7}, 28, 14) })
	add(disk, "durable state survives", func(p *drawing, at point) {
		p.rect("down", point{at.x, at.y - 7}, 28, 14)
		p.disk(point{at.x + 14, at.y})
	})
	add(pausing, "paused", func(p *drawing, at point) { p.path("dots", at, right(at)) })
	add(impaired, "slow, lossy or otherwise impaired", func(p *drawing, at point) { p.saw(spanImpaired, point{at.x, at.y - 7}, right(point{at.x, at.y - 7})) })
	add(lying, "lies", func(p *drawing, at point) { p.saw(spanLying, point{at.x, at.y - 7}, right(point{at.x, at.y - 7})) })
	add(len(p.bands) > 0, "partition, darker on the smaller side", func(p *drawing, at point) {
		p.polygon("band", point{at.x, at.y - 7}, point{at.x + 28, at.y - 7}, point{at.x + 28, at.y + 7}, point{at.x, at.y + 7})
	})
	for _, role := range p.roles {
		add(true, brief(role.Role), func(p *drawing, at point) {
			p.path(role.class(), at, right(at))
		})
	}
}

// signWords gives the meaning of each symbol on a lane.
var signWords = [...]string{
	sim.Init: "start", sim.Note: "note", sim.Persist: "write issued", sim.Durable: "write durable", sim.WriteLost: "write lost or torn",
	sim.Crashed: "crash", sim.Recovered: "recovery", sim.Paused: "pause", sim.Resumed: "resumes", sim.WallStepped: "wall clock stepped", sim.Custom: "other fault",
}

func (p *drawing) legendSigns(add addItem) {
	var occurs [len(signWords)]bool
	for i := range p.glyphs {
		if k := p.event(p.glyphs[i].event).Kind; int(k) < len(occurs) {
			occurs[k] = true
		}
	}
	for k, says := range signWords {
		add(occurs[k] && says != "", says, func(p *drawing, at point) {
			c := point{at.x + 14, at.y}
			if sim.Kind(k) == sim.WriteLost {
				c = point{at.x + 7, at.y - 13}
			}
			p.sign(sim.Kind(k), c)
		})
	}
}
