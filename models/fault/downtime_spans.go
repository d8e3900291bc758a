package fault

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Span is the half-open period of true time [From, To).
type Span = measure.Span

// Spans is a sorted list of nonempty, nonoverlapping spans. Spans may touch, but the set operations merge touching
// spans in their results.
type Spans []Span

// spansOf returns the union of the spans, which may be unsorted and may overlap.
func spansOf(spans ...Span) Spans {
	sorted := slices.DeleteFunc(slices.Clone(spans), func(s Span) bool { return s.To <= s.From })
	slices.SortStableFunc(sorted, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	var joined Spans
	for _, s := range sorted {
		joined = joined.append(s)
	}
	return joined
}

// append adds a span that begins no earlier than the last one, and merges the two if they overlap or touch.
func (s Spans) append(next Span) Spans {
	if n := len(s); n > 0 && next.From <= s[n-1].To {
		s[n-1].To = max(s[n-1].To, next.To)
		return s
	}
	return append(s, next)
}

// Union returns the union of s and t.
func (s Spans) Union(t Spans) Spans { return spansOf(slices.Concat(s, t)...) }

// Intersect returns the intersection of s and t.
func (s Spans) Intersect(t Spans) Spans {
	var both Spans
	for len(s) > 0 && len(t) > 0 {
		if c := (Span{From: max(s[0].From, t[0].From), To: min(s[0].To, t[0].To)}); c.From < c.To {
			both = both.append(c)
		}
		if s[0].To < t[0].To { // the span that ends first can overlap nothing further
			s = s[1:]
		} else {
			t = t[1:]
		}
	}
	return both
}

// Complement returns the periods before until that s does not cover.
func (s Spans) Complement(until sim.Time) Spans {
	var gaps Spans
	at := sim.Time(0)
	for _, c := range s {
		if c.From >= until {
			break
		}
		if at < c.From {
			gaps = append(gaps, Span{From: at, To: c.From})
		}
		at = c.To
	}
	if at < until {
		gaps = append(gaps, Span{From: at, To: until})
	}
	return gaps
}

// Minus returns the parts of s that t does not cover.
func (s Spans) Minus(t Spans) Spans { return s.Intersect(t.Complement(sim.Never)) }

// Clip returns the part of s between from and until.
func (s Spans) Clip(from, until sim.Time) Spans { return s.Intersect(Spans{{From: from, To: until}}) }

// Total returns the total duration of s.
func (s Spans) Total() time.Duration {
	var sum time.Duration
	for _, c := range s {
		sum += c.Length()
	}
	return sum
}

// Contains reports whether t is in s.
func (s Spans) Contains(t sim.Time) bool {
	// Find the first span that ends after t.
	i, _ := slices.BinarySearchFunc(s, t, func(c Span, t sim.Time) int {
		if c.To <= t {
			return -1
		}
		return 1
	})
	return i < len(s) && s[i].From <= t
}
