package figure

import (
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
)

// extents is the range that a panel's layers need.
type extents struct {
	x, y         span
	wishX, wishY wish
	logX, logY   bool
}

// span is a range of values. The zero value is empty.
type span struct {
	min, max float64
	any      bool
}

// add extends the range to include v, unless v is NaN or infinite.
func (s *span) add(v float64) {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
	case !s.any:
		s.min, s.max, s.any = v, v, true
	default:
		s.min, s.max = min(s.min, v), max(s.max, v)
	}
}

// addPositive is like add, but skips values that a logarithmic axis cannot show.
func (s *span) addPositive(v float64, log bool) {
	if !log || v > 0 {
		s.add(v)
	}
}

func (s *span) join(o span) {
	if o.any {
		s.add(o.min)
		s.add(o.max)
	}
}

// scale maps values to positions on the canvas.
type scale struct {
	min, max float64
	log      bool
	from, to vg.Length
	category bool
}

// wish is a layer's preference for a scale.
type wish uint8

const (
	toZero wish = 1 << iota // include zero
	flush                   // no margin around the data
	rooted                  // include zero if it is near the data
)

// newScale returns a scale for an axis that must show the range s.
func newScale(a Axis, s span, w wish) scale {
	if n := len(a.Categories); n > 0 {
		return scale{min: -0.5, max: float64(n) - 0.5, category: true}
	}
	if a.Min == 0 && a.Max == 0 {
		return fittedScale(a, s, w)
	}
	// The data may lie beyond the end that is set, so the other end is fitted to the part that shows.
	shown := span{}
	for _, v := range []float64{a.Min, a.Max, s.min, s.max} {
		shown.addPositive(min(max(v, a.Min), a.Max), a.Log)
	}
	out := fittedScale(a, shown, w)
	if !math.IsInf(a.Min, -1) {
		out.min = a.Min
	}
	if !math.IsInf(a.Max, 1) {
		out.max = a.Max
	}
	return out
}

// fittedScale returns a scale for a numeric axis that fits the range s.
func fittedScale(a Axis, s span, w wish) scale {
	if !s.any { // this axis has no data
		s = span{1, 10, true}
	}
	if a.Log {
		return logScale(s, w&flush != 0)
	}
	low, high := s.min, s.max
	if w&toZero != 0 || w&rooted != 0 && low > 0 && low <= 0.4*high {
		low, high = min(low, 0), max(high, 0)
	}
	if high-low <= 1e-9*max(math.Abs(low), math.Abs(high)) { // all values are equal up to rounding
		half := max(math.Abs(low)/10, 0.5)
		switch {
		case low == 0: // a count or a share is never negative, and the margin only keeps the points off the axis
			return scale{min: -0.05, max: 1}
		case isPercentage(a) && high <= 100 && high+half > 100:
			return scale{min: low - half, max: 100 + 0.05*half}
		case low > 0: // a small duration or share must not get a negative axis
			half = min(half, low)
		}
		return scale{min: low - half, max: high + half}
	}
	pad := 0.05 * (high - low)
	out := scale{min: low - pad, max: high + pad}
	if w&flush != 0 || low == 0 && (s.min > 0 || w&toZero != 0) {
		out.min = low
	}
	if w&flush != 0 {
		out.max = high
	}
	return out
}

func isPercentage(a Axis) bool { return strings.Contains(a.Label, "(%") }

func logScale(s span, flush bool) scale {
	low, high := math.Log10(s.min), math.Log10(s.max)
	pad := 0.05 * (high - low)
	same := high-low <= 1e-9*math.Abs(high)
	switch {
	case same:
		pad = 0.3
	case flush: // a power of the logarithm may fall short of the last value
		return scale{min: s.min, max: s.max, log: true}
	}
	return scale{min: math.Pow(10, low-pad), max: math.Pow(10, high+pad), log: true}
}

// share returns the relative position of v: from 0 to 1 within the range, and beyond that outside it.
func (s scale) share(v float64) float64 {
	if s.log {
		return (math.Log(v) - math.Log(s.min)) / (math.Log(s.max) - math.Log(s.min))
	}
	return (v - s.min) / (s.max - s.min)
}

// at returns the position of v. Clamping a coordinate bends the line to that point, so it only keeps strokes finite.
func (s scale) at(v float64) vg.Length {
	if s.log && v <= 0 {
		return s.from - (s.to - s.from)
	}
	const far = 1e9 // in widths of the panel; a float64 still places the clipped end within a thousandth of a point
	p := min(max(s.share(v), -far), far)
	return s.from + vg.Length(p)*(s.to-s.from)
}

// within reports whether a value is shown.
func (s scale) within(v float64) bool {
	p := s.share(v)
	return p >= -1e-9 && p <= 1+1e-9
}
