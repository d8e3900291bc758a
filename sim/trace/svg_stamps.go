package trace

import "math"

// writeTextbook returns the diagram of a given execution. It widens the diagram if that keeps more labels off the arrows.
func writeTextbook(t *Trace, o Options) []byte {
	best := drawTextbook(t, o)
	narrowest := best.width
	for _, factor := range []float64{1.25, 1.5, 2} { // beyond that, the text would be too small on a page
		if best.crowded == 0 {
			break
		}
		o.Width = int(mul(factor, narrowest))
		if wider := drawTextbook(t, o); wider.crowded < best.crowded {
			best = wider
		}
	}
	return best.Bytes()
}

// height returns the height of an event's name and stamp.
func (e *bookEvent) height() float64 {
	if e.Stamp == "" {
		return bookLine
	}
	return 2 * bookLine
}

// placeLabel reserves the nearest place for an event's name and stamp that is clear of arrows and other labels.
// If there is none, it takes the place that covers least. It returns the middle of the top edge.
func (b *textbook) placeLabel(e *bookEvent) point {
	const coveredLabel = 1 << 20 // worse than any number of arrows
	width := e.width()
	var best point
	least := math.MaxInt
	for _, at := range b.labelPlaces(e) {
		cost := b.ink(at.x-width/2, at.y, width, e.height())
		if !b.free(at.x-width/2, at.y, width, e.height()) {
			cost += coveredLabel
		}
		if cost < least {
			best = at
			least = cost
		}
		if least == 0 {
			break
		}
	}
	if least > 0 {
		b.crowded++
	}
	b.take(best.x-width/2, best.y, width, e.height())
	return best
}

// labelPlaces lists the places above and below an event's dot, nearest first.
func (b *textbook) labelPlaces(e *bookEvent) []point {
	const gap = 8  // between the dot and its label
	const step = 3 // between two places
	above := e.at.y - gap - e.height()
	below := e.at.y + gap
	sides := []float64{above, below}
	if int(e.node) == b.trace.Header.Nodes-1 {
		sides = []float64{below, above} // no arrow runs below the last lane
	}
	half := e.width() / 2
	var places []point
	for shift := 0.0; shift <= half+gap; shift += step {
		for _, x := range []float64{e.at.x + shift, e.at.x - shift} {
			inside := x-half >= b.left && x+half <= b.width
			if shift == 0 || inside && b.isNearestDot(e, x) {
				places = append(places, point{x, sides[0]}, point{x, sides[1]})
			}
		}
	}
	return places
}

// isNearestDot reports whether a label that is centered at x clearly belongs to e, and not to a neighbor on its lane.
func (b *textbook) isNearestDot(e *bookEvent, x float64) bool {
	for i := range b.dots {
		other := &b.dots[i]
		if other != e && other.node == e.node && math.Abs(other.at.x-x) < 2*math.Abs(e.at.x-x) {
			return false
		}
	}
	return true
}
