// Package zoom chooses the parts of a run that a picture shows, so that short events are wide enough to see.
package zoom

import (
	"slices"
	"sort"

	"lightcone/sim"
)

// Span is a period of a run.
type Span struct{ From, To sim.Time }

// Length returns the length of the span.
func (s Span) Length() sim.Time { return s.To - s.From }

// Overlaps reports whether two spans share a period.
func (s Span) Overlaps(other Span) bool { return s.From < other.To && other.From < s.To }

// Rounded widens a span by less than a tenth on each side, so that its ends are round numbers.
func (s Span) Rounded() Span {
	step := sim.Time(1)
	for step <= s.Length()/100 {
		step *= 10
	}
	s.From -= s.From % step
	s.To += (step - s.To%step) % step
	return s
}

// Around returns a window around each group of nearby events, in order of time. If the windows would cover half of the
// run, little is gained, and the only window is the whole run.
func Around(run Span, events []Span) []Span {
	var padded []Span
	for _, e := range events {
		if e.Length() > run.Length()/8 { // its window alone would be too long, and could overflow
			return []Span{run}
		}
		if e.Length() > 0 {
			// The recovery needs more room than the calm before the event.
			w := Span{From: max(e.From-e.Length(), run.From), To: min(e.To+2*e.Length(), run.To)}.Rounded()
			padded = append(padded, Span{From: max(w.From, run.From), To: min(w.To, run.To)})
		}
	}
	windows := merged(padded)
	var covered sim.Time
	for _, w := range windows {
		covered += w.Length()
	}
	if covered == 0 || covered > run.Length()/2 {
		return []Span{run}
	}
	return windows
}

// merged joins the spans that overlap or touch.
func merged(spans []Span) (joined []Span) {
	spans = slices.Clone(spans)
	sort.SliceStable(spans, func(a, b int) bool { return spans[a].From < spans[b].From })
	for _, s := range spans {
		if last := len(joined) - 1; last >= 0 && s.From <= joined[last].To {
			joined[last].To = max(joined[last].To, s.To)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}
