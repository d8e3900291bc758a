package trace

import (
	"math"

	"lightcone/sim"

	"lightcone/internal/text/spell"
)

// The width and height of a fault's symbol, and the distance between stacked symbols, in pixels.
const (
	symbolSize = 12
	stackStep  = 17
)

// stackFaults moves a fault's symbol off its lane if it would cover an earlier one, as is common in a minimized run. The
// symbol keeps its time. If all places are taken, it stays on the lane.
func (p *drawing) stackFaults() {
	type place struct {
		row   int
		shift float64
	}
	lastX := map[place]float64{}
	crashes := map[sim.NodeID]*glyph{} // the latest of each node
	for i := range p.glyphs {
		g := &p.glyphs[i]
		kind := p.event(g.event).Kind
		if !kind.Fault() || g.row < 0 {
			continue
		}
		x := p.x(g.x)
		if kind == sim.WriteLost { // sign draws it below the lane
			lastX[place{g.row, stackStep}] = x
			continue
		}
		for _, shift := range [...]float64{0, stackStep, -stackStep, 2 * stackStep, -2 * stackStep} {
			last, used := lastX[place{g.row, shift}]
			covers := used && math.Abs(x-last) < symbolSize
			nearOtherLane := math.Abs(shift) > p.gap/2
			if covers || nearOtherLane {
				continue
			}
			g.shift = shift
			lastX[place{g.row, shift}] = x
			break
		}
		node := p.event(g.event).Node
		if kind == sim.Crashed {
			crashes[node] = g
		}
		if g.shift == 0 {
			continue
		}
		p.take(x-symbolSize/2, p.glyphAt(g).y-symbolSize/2, symbolSize, symbolSize)
		// In its usual place above the lane, the crash's label could stand next to a third fault's symbol.
		if crash := crashes[node]; kind == sim.Recovered && crash != nil && x-p.x(crash.x) < symbolSize {
			g.label = crash.label + ", restart"
			crash.label = ""
		}
	}
}

// glyphAt returns the center of an event's symbol.
func (p *drawing) glyphAt(g *glyph) point {
	at := p.at(g.row, g.x)
	at.y += g.shift
	return at
}

// drawGlyphs draws the symbols of events on their lanes.
func (p *drawing) drawGlyphs() {
	for i := range p.glyphs {
		g := &p.glyphs[i]
		e := p.event(g.event)
		if e.Kind == sim.TimerSet || e.Kind == sim.TimerStopped || e.Kind == sim.BadgeSet {
			continue // shown by a timer line or a thick lane
		}
		at := p.glyphAt(g)
		p.open("event", p.logLine(g.event))
		p.sign(e.Kind, at)
		p.close()
		switch {
		case e.Kind.Fault():
			p.labelGlyph(g, forFault, "label faulttext")
		case e.Kind == sim.Note && e.Value.Type == logType:
			p.labelLog(g)
		case e.Kind == sim.Note && g.mark >= 0:
			p.labelGlyph(g, forFault, "label notetext")
		case e.Kind == sim.Note:
			p.labelGlyph(g, forNote, "label notetext")
		case e.Kind == sim.Persist:
			p.labelGlyph(g, forDetail, "label timertext")
		}
	}
}

// sign draws the symbol for a kind of event.
func (p *drawing) sign(k sim.Kind, at point) {
	switch k {
	case sim.Init:
		p.circle("start", at, 4)
	case sim.Deliver:
		p.circle("recv", at, 3.2)
	case sim.Timeout:
		p.circle("fire", at, 3.2)
	case sim.Send:
		p.circle("sent", at, 2)
	case sim.Note:
		p.polygon("note", point{at.x, at.y - 4.5}, point{at.x + 4.5, at.y}, point{at.x, at.y + 4.5}, point{at.x - 4.5, at.y})
	case sim.Persist:
		p.rect("write", point{at.x - 3.5, at.y - 3.5}, 7, 7)
	case sim.Durable:
		p.disk(at)
	case sim.WriteLost:
		p.disk(point{at.x + 7, at.y + 13})
		p.path("burst", point{at.x + 2, at.y + 18}, point{at.x + 12, at.y + 8})
	case sim.Crashed:
		p.path("burst", point{at.x - 5, at.y - 5}, point{at.x + 5, at.y + 5})
		p.path("burst", point{at.x - 5, at.y + 5}, point{at.x + 5, at.y - 5})
	case sim.Recovered:
		p.polygon("rise", point{at.x, at.y - 7}, point{at.x + 6, at.y + 4}, point{at.x - 6, at.y + 4})
	case sim.Paused:
		p.path("bar", point{at.x - 2.5, at.y - 6}, point{at.x - 2.5, at.y + 6})
		p.path("bar", point{at.x + 2.5, at.y - 6}, point{at.x + 2.5, at.y + 6})
	case sim.Resumed:
		p.polygon("recv", point{at.x - 4, at.y - 6}, point{at.x + 5, at.y}, point{at.x - 4, at.y + 6})
	case sim.WallStepped:
		p.path("stair", point{at.x - 7, at.y + 5}, point{at.x, at.y + 5}, point{at.x, at.y - 5}, point{at.x + 7, at.y - 5})
	case sim.Custom:
		p.polygon("custom", point{at.x - 5, at.y - 6}, point{at.x + 5, at.y - 6}, point{at.x, at.y + 4})
	}
}

// longestGlyphLabel is the number of characters that are shown next to a symbol.
const longestGlyphLabel = 44

// labelGlyph writes an event's label below or above its symbol, if there is room.
func (p *drawing) labelGlyph(g *glyph, priority int, class string) {
	if g.label == "" || p.calm && p.event(g.event).Kind == sim.Recovered && g.shift == 0 {
		return
	}
	at := p.glyphAt(g)
	text := spell.Shorten(g.label, longestGlyphLabel, ellipsis)
	w := textWidth(text)
	p.later(priority, 0, func() {
		_ = g.shift != 0 && p.fit(class, text, point{at.x + 10, at.y + 4}, point{at.x - 10 - w, at.y + 4}) ||
			g.row < 0 && p.fit(class, text, point{at.x + 9, at.y + 4}) ||
			priority == forFault && p.fit(class, text, point{at.x + 7, at.y - 12}) ||
			p.fit(class, text, point{at.x + 3, at.y + 20}, point{at.x - w, at.y + 20}, point{at.x + 3, at.y - 10}, point{at.x - w, at.y - 10}) ||
			p.fit(class, text, point{at.x + 3, at.y - 24}, point{at.x - w, at.y - 24}, point{at.x + 3, at.y + 36}, point{at.x - w, at.y + 36})
	})
}

// labelLog writes a log line so that it starts at its symbol. Later lines come first, since they are closer to a failure.
func (p *drawing) labelLog(g *glyph) {
	at := p.glyphAt(g)
	text := spell.Shorten(g.label, longestGlyphLabel, ellipsis)
	x := min(at.x+3, p.width-textWidth(text)-1)
	p.later(forLog, float64(g.event), func() {
		_ = p.fit("label notetext", text, point{x, at.y - 10}, point{x, at.y + 20}) ||
			p.fit("label notetext", text, point{x, at.y - 24}, point{x, at.y + 36})
	})
}
