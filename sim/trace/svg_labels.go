package trace

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// The priorities of labels, highest first.
const (
	forMark = iota
	forFault
	forLeader
	forRole
	forLossyBand
	forBand
	forLoss
	forLog
	forFirstMessage // the first of its type
	forStatus
	forNote
	forMessage
	forDetail
)

const labelSize = 11 // pixels

// pending is a label that is placed after all lines are drawn.
type pending struct {
	priority int
	size     float64 // among labels of one priority, larger things are labeled first
	write    func()
}

// later schedules a label.
func (p *drawing) later(priority int, size float64, write func()) {
	p.lettering = append(p.lettering, pending{priority, size, write})
}

// drawLabels writes the labels in order of importance, because there may not be room for all of them.
func (p *drawing) drawLabels() {
	slices.SortStableFunc(p.lettering, func(a, b pending) int { return cmp.Or(a.priority-b.priority, cmp.Compare(b.size, a.size)) })
	for _, l := range p.lettering {
		l.write()
	}
}

// textWidth returns the width of a label in DejaVu Sans, the widest of the usual fonts, rounded up.
func textWidth(s string) float64 {
	hundredths := 0
	for _, r := range s {
		switch {
		case strings.ContainsRune("ijlI.,:;|' ", r):
			hundredths += 34
		case strings.ContainsRune("ftr()[]-!/", r):
			hundredths += 42
		case strings.ContainsRune("mwMW@%", r) || r > 0x2000:
			hundredths += 100
		case r >= 'A' && r <= 'Z' || strings.ContainsRune("×#+<=>&~", r):
			hundredths += 80
		default:
			hundredths += 64
		}
	}
	return float64(hundredths*labelSize) / 100
}

// spend reports whether another label is allowed and, if so, counts it.
func (p *drawing) spend() bool {
	p.written++
	return !p.calm || p.written <= maxLabels
}

// fit writes s at the unoccupied place where it covers the fewest arrows, and reports whether there was one.
func (p *drawing) fit(class, s string, places ...point) bool {
	w, best, least := textWidth(s), -1, math.MaxInt
	for i, at := range places {
		if at.x < p.left-8 || at.x+w > p.width || !p.free(at.x, at.y-labelSize+1, w, labelSize+1) {
			continue
		}
		if n := p.ink(at.x, at.y-labelSize+3, w, labelSize-3); n < least {
			best, least = i, n
		}
	}
	if best < 0 || !p.spend() {
		return false
	}
	p.take(places[best].x, places[best].y-labelSize+1, w, labelSize+1)
	p.text(class, places[best], s)
	return true
}

// fitAlong is like fit for a text in direction d, centered on a point.
func (p *drawing) fitAlong(class, s string, at, d point) bool {
	const half = labelSize/2 + 1
	w := textWidth(s)
	var boxes []point
	for x := -w/2 + half - 2; x < w/2; x += 3 {
		q := at.along(d, x, 2-half)
		if !p.free(q.x-half, q.y-half, 2*half, 2*half) {
			return false
		}
		boxes = append(boxes, q)
	}
	if !p.spend() {
		return false
	}
	for _, q := range boxes {
		p.take(q.x-half, q.y-half, 2*half, 2*half)
	}
	p.textAlong(class, at, d, s)
	return true
}
