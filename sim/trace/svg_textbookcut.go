package trace

import (
	"slices"

	"lightcone/internal/exercise/given"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// cutOverhang is how far the line of a cut extends beyond the outer lanes, in pixels.
const cutOverhang = 38.0

// cutNotes returns, for each node, the index of the note that marks the cut. It returns nil if a node has none.
func (b *textbook) cutNotes() []int {
	var notes []int
	for id := range sim.NodeID(b.trace.Header.Nodes) {
		note := slices.IndexFunc(b.trace.Events, func(e Event) bool { return e.Node == id && e.Value.Type == given.CutType })
		if note < 0 {
			return nil
		}
		notes = append(notes, note)
	}
	return notes
}

// drawCut draws the cut as a dashed line. It is straight between two lanes, so an arrow between them crosses it only if
// the message does.
func (b *textbook) drawCut() {
	var line []point
	for node, note := range b.cutNotes() {
		id := sim.NodeID(node)
		x := b.left + 4
		if last, _ := b.dotsAround(id, note); last != nil {
			x = last.at.x + max(bookStep/2, last.width()/2+6) // in the gap that placeEvents leaves after a label
		}
		line = append(line, point{x, b.laneY(id)})
	}
	if line == nil {
		return
	}
	top := line[0]
	top.y -= cutOverhang
	bottom := line[len(line)-1]
	bottom.y += cutOverhang
	line = append([]point{top}, line...)
	line = append(line, bottom)

	b.Put(`<path class="bookline" stroke-dasharray="7 5" d="M%v"/>`, coordinates(line, " ", "L"))
	b.text("book", point{top.x, top.y - 4}, "cut")
	for i := 1; i < len(line); i++ {
		b.canvas.trace(line[i-1], line[i]) // so that labels avoid the line
	}
}

// describeCut returns the cut's sentence in the alternative text, if there is a cut.
func (b *textbook) describeCut() []string {
	var places []string
	for node, note := range b.cutNotes() {
		id := sim.NodeID(node)
		if last, _ := b.dotsAround(id, note); last != nil {
			places = append(places, b.names.of(id)+" after "+last.Name())
		} else {
			places = append(places, b.names.of(id)+" at its start")
		}
	}
	if places == nil {
		return nil
	}
	return []string{"A cut crosses " + prose.And(places) + "."}
}
