package trace

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// holdStyle is added when a diagram shows holds, blocks or held messages.
const holdStyle = `.wait{stroke:var(--crash);stroke-width:2;stroke-dasharray:.1 4.5;stroke-linecap:round}
.onwait{stroke-width:7px}.caught{fill:var(--crash)}.unreleased{fill:var(--bg);stroke:var(--crash);stroke-width:1.4}
.hold{stroke:var(--crash);stroke-width:1.4}.block{stroke:var(--lost);stroke-width:1.4}`

const (
	filterStep    = 21 // pixels between two rows of holds and blocks
	maxFilterRows = 8
	waitLead      = 6 // pixels that a message moves to the right on its way to the line where it waits
)

// waitLevels lists where a wait can run, as fractions of the gap from its sender's lane. The levels keep clear of the
// labels and bands next to a lane.
var waitLevels = [...]float64{0.38, 0.54, 0.7}

// placeFilters gives each hold and block the first row above the lanes that has room for its bar and its label. If all
// rows are taken, the bar shares the row that is free soonest.
func (p *drawing) placeFilters() {
	var ends []float64 // where each row becomes free
	for i := range p.filters {
		f := &p.filters[i]
		left := p.filterLabelX(f)
		row := slices.IndexFunc(ends, func(end float64) bool { return end+12 < left })
		switch {
		case row >= 0:
		case len(ends) < maxFilterRows:
			row = len(ends)
			ends = append(ends, 0)
		default:
			row = slices.Index(ends, slices.Min(ends))
		}
		ends[row] = max(ends[row], p.x(f.x1), left+textWidth(f.label))
		p.filterRow = append(p.filterRow, row)
	}
	p.top += mul(filterStep, float64(len(ends)))
}

// filterLabelX returns where the label of a hold or a block starts: at its bar, unless the label would leave the diagram.
func (p *drawing) filterLabelX(f *filter) float64 {
	return max(min(p.x(f.x0)+5, p.width-8-textWidth(f.label)), p.left)
}

// drawFilters draws each hold and block as a labeled bar above the lanes.
func (p *drawing) drawFilters() {
	belowHeading := 50 + mul(20, float64(len(p.heading)))
	for i := range p.filters {
		f := &p.filters[i]
		y := belowHeading + mul(filterStep, float64(p.filterRow[i]))
		from := point{p.x(f.x0), y}
		to := point{max(p.x(f.x1), from.x+3), y}
		line, text := "hold", "label faulttext"
		if f.blocks {
			line, text = "block", "label losttext"
		}
		p.open("fault", p.logLine(f.event))
		p.path(line, from, to)
		if p.sel.shown[f.event] {
			p.barEnd(line, from)
		}
		if f.healed {
			p.barEnd(line, to)
		}
		p.close()
		if mark := p.markOf(f.event); mark >= 0 {
			p.badge(point{from.x - 10, y - 2}, mark)
		}
		at := point{p.filterLabelX(f), y - 5}
		verb, _, _ := strings.Cut(f.label, " ")
		p.later(forFault, to.x-from.x, func() {
			_ = p.fit(text, f.label, at) || p.fit(text, verb, point{from.x + 5, at.y})
		})
	}
}

func (p *drawing) barEnd(class string, at point) {
	p.path(class, point{at.x, at.y - 4}, point{at.x, at.y + 4})
}

// placeWaits gives each wait the level next to its sender's lane at which it covers the fewest earlier waits.
func (p *drawing) placeWaits() {
	for n, w := range p.waits {
		towardReceiver := p.gap
		if w.to < w.from {
			towardReceiver = -p.gap
		}
		fewest := math.MaxInt
		for _, level := range waitLevels {
			y := p.laneY(w.from) + mul(level, towardReceiver)
			covered := 0
			for _, other := range p.waits[:n] {
				if math.Abs(other.y-y) < p.gap/10 && other.x0 <= w.x1 && w.x0 <= other.x1 {
					covered++
				}
			}
			if covered < fewest {
				fewest = covered
				w.y = y
			}
		}
	}
}

// waitEnd returns the point from which the messages of a wait go on.
func (p *drawing) waitEnd(w *wait) point { return point{p.x(w.x1), w.y} }

// drawWaits draws held messages from their senders to their release. A wait that has no release ends in an open circle.
func (p *drawing) drawWaits() {
	for _, w := range p.waits {
		end := p.waitEnd(w)
		start := point{min(p.x(w.x0)+waitLead, end.x), w.y}
		for _, m := range w.messages {
			p.drawCatch(w, m)
		}
		label := p.waitLabel(w)
		p.open("held", label)
		p.path("wait", start, end)
		p.trace(start, end)
		if w.released {
			p.circle("caught", end, 2.5)
		} else {
			p.circle("unreleased", end, 3.5)
		}
		p.close()
		p.labelWait(label, start, end)
	}
}

// drawCatch draws a message's way from its sender to the line where it waits, and the marks of its detention.
func (p *drawing) drawCatch(w *wait, m waiting) {
	end := p.waitEnd(w)
	caught := point{min(p.x(m.x)+waitLead, end.x), w.y}
	if mark := max(p.markOf(m.held), p.markOf(m.released)); mark >= 0 {
		p.badge(caught.toward(end, 0.5), mark)
	}
	if !m.enters {
		return
	}
	p.open("message", p.logLine(m.held))
	p.path("msg", p.at(w.from, m.x), caught)
	p.circle("caught", caught, 2.5)
	p.close()
}

// waitLabel says what waits on a line and for whom, such as "3 × Prepare to n2 held".
func (p *drawing) waitLabel(w *wait) string {
	types := p.waitTypes(w)
	what := spell.Shorten(types[0], longestLabel, ellipsis)
	switch {
	case len(types) > 1:
		what = prose.Count(len(w.messages), "message")
	case len(w.messages) > 1:
		what = fmt.Sprintf("%d × %s", len(w.messages), what)
	}
	return fmt.Sprintf("%s to %s held", what, p.laneName(p.lanes[w.to]))
}

// labelWait writes a label on a wait's line, so that it cannot be taken for the label of a line nearby.
func (p *drawing) labelWait(label string, start, end point) {
	p.later(forLoss, end.x-start.x, func() {
		for _, text := range [...]string{label, "held"} {
			room := end.x - start.x - textWidth(text) - 12
			if room < 0 {
				continue
			}
			var places []point
			for _, share := range [...]float64{0.5, 0.75, 0.25, 1, 0} {
				places = append(places, point{start.x + 6 + mul(share, room), start.y + 3.5})
			}
			if p.fit("label faulttext onwait", text, places...) {
				return
			}
		}
	})
}

// releasedEnds returns the endpoints of the arrow on which a held message goes on after its release.
func (p *drawing) releasedEnds(a *arrow) (from, to point) {
	from = p.waitEnd(a.wait)
	to = p.at(a.to, a.x1)
	if a.end < 0 || a.lost {
		to.x = max(to.x, from.x+12)
		to.y = from.y + mul(a.stop, to.y-from.y)
	}
	return from, to
}

func (p *drawing) legendHolds(add addItem) {
	var released, unreleased, holds, blocks bool
	for _, w := range p.waits {
		released = released || w.released
		unreleased = unreleased || !w.released
	}
	for _, f := range p.filters {
		holds = holds || !f.blocks
		blocks = blocks || f.blocks
	}
	waitTo := func(class string, radius float64) func(*drawing, point) {
		return func(p *drawing, at point) {
			end := point{at.x + 25, at.y}
			p.path("wait", at, end)
			p.circle(class, end, radius)
		}
	}
	bar := func(class string) func(*drawing, point) {
		return func(p *drawing, at point) {
			end := point{at.x + 28, at.y}
			p.path(class, at, end)
			p.barEnd(class, at)
			p.barEnd(class, end)
		}
	}
	add(released, "held in the network, then released", waitTo("caught", 2.5))
	add(unreleased, "still held", waitTo("unreleased", 3.5))
	add(holds, "a hold delays these messages", bar("hold"))
	add(blocks, "a block drops these messages", bar("block"))
}
