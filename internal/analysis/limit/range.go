package limit

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/models/dist"
)

// Range is the values of a setting from Low to High, which are both in one unit.
type Range struct {
	Low, High float64
	Unit      string // as it is written after a number
	IsWhole   bool   // only whole numbers are tried
	// Top is the value of certainty if the setting is a probability, and otherwise 0. What matters of 0.9999 is its distance from 1.
	Top float64

	lowText, highText string // the ends as the user wrote them
}

// Cut returns the ends of a text such as 10ms..2s, the lower one first. ok is false for any other text, such as a list of ranges.
func Cut(text string) (from, to string, ok bool) {
	from, to, _ = strings.Cut(text, "..")
	from = strings.TrimSpace(from)
	to = strings.TrimSpace(to)
	if _, isDescending := Between(to, from); isDescending {
		return to, from, true
	}
	_, ok = Between(from, to)
	return from, to, ok
}

// Between returns the range from one quantity to a higher one of the same kind. A plain 0 fits any unit.
func Between(from, to string) (r Range, ok bool) {
	r = Range{Unit: unitOf(from), lowText: from, highText: to}
	if isPlainZero(from) {
		r.Unit = unitOf(to)
	}
	low, isLowValid := r.parse(from)
	high, isHighValid := r.parse(to)
	r.Low = low
	r.High = high
	return r, isLowValid && isHighValid && low < high && !math.IsInf(high-low, 0)
}

func isPlainZero(text string) bool {
	x, err := amount.Number(text)
	return err == nil && x == 0
}

// unitOf returns the unit of a quantity. A duration with several units, such as 1m30s, counts in seconds.
func unitOf(text string) string {
	_, unit, _ := amount.Split(text)
	if strings.ContainsAny(unit, "0123456789") {
		return "s"
	}
	return unit
}

// parse converts a quantity to the unit of the range.
func (r Range) parse(text string) (float64, bool) {
	figure, unit, _ := amount.Split(text)
	x, err := amount.Number(figure)
	if err != nil {
		return 0, false
	}
	one, isUnit := document.QuantityOf(level.Value("1" + r.Unit))
	if unit == r.Unit || isPlainZero(text) {
		return x, isUnit
	}
	q, isQuantity := document.QuantityOf(level.Value(text))
	return document.Rounded(q.Value/one.Value, 12), isUnit && isQuantity && q.Unit == one.Unit
}

// HasWholeEnds reports whether both ends are whole numbers in the unit of the range.
func (r Range) HasWholeEnds() bool { return r.Low == math.Round(r.Low) && r.High == math.Round(r.High) }

// IsWide reports whether the range needs a logarithmic axis.
func (r Range) IsWide() bool { return r.Low > 0 && r.High > 10*r.Low }

// InBaseUnit converts a value to the base unit of its quantity, such as seconds.
func (r Range) InBaseUnit(value float64) float64 {
	one, _ := document.QuantityOf(level.Value("1" + r.Unit))
	return value * one.Value
}

// Text returns a value as a setting takes it.
func (r Range) Text(value float64) string {
	switch {
	case value == r.Low && r.lowText != "":
		return r.lowText
	case value == r.High && r.highText != "":
		return r.highText
	}
	larger := map[string]string{"ns": "us", "us": "ms", "µs": "ms", "ms": "s"}
	unit := r.Unit
	for math.Abs(value) >= 1000 && larger[unit] != "" {
		value = document.Rounded(value/1000, 12)
		unit = larger[unit]
	}
	return strconv.FormatFloat(value, 'f', -1, 64) + unit
}

// at returns the value at a share of the way from a to b: by ratio if a is positive, and otherwise evenly. It uses the functions
// of package dist, since every platform must choose the same values.
func at(a, b, share float64) float64 {
	if a > 0 {
		return a * dist.Pow(b/a, share)
	}
	return a + float64((b-a)*share)
}

// spread returns up to count round numbers that divide the stretch from a to b.
func (r Range) spread(a, b float64, count int) (values []float64) {
	const leeway = 0.15 // of a step, within which a rounder number is preferred
	step := 1 / float64(count+1)
	for i := 1; i <= count; i++ {
		place := func(offset float64) float64 { return at(a, b, (float64(i)+offset)*step) }
		v := r.roundest(place(-leeway), place(0), place(leeway))
		if a < v && v < b && !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	if values == nil && r.IsWhole && b-a > 1 {
		return []float64{a + 1}
	}
	return values
}

// roundest rounds a target to as few digits as keep it between low and high.
func (r Range) roundest(low, target, high float64) float64 {
	if low <= 0 && 0 <= high {
		return 0
	}
	const mostDigits = 15
	for digits := 1; digits <= mostDigits; digits++ {
		v := document.Rounded(target, digits)
		if r.IsWhole && v != math.Round(v) {
			break
		}
		if low <= v && v <= high {
			return v
		}
	}
	if r.IsWhole {
		return math.Round(target)
	}
	return document.Rounded(target, mostDigits)
}

// widest returns the width at which a bracket around a limit is narrow enough. It is a share of the value or of the whole range,
// whichever is less.
func (r Range) widest(a, b, share float64) float64 {
	size := r.High - r.Low
	middle := (a + b) / 2
	scale := min(size, math.Abs(middle))
	if middle < r.Top {
		scale = min(scale, r.Top-middle)
	}
	if r.Low <= 0 || r.High == r.Top { // a limit at 0 or at certainty has no relative width
		const finest = 0.002 // of the range, as the scale
		scale = max(scale, finest*size)
	}
	return share * scale
}

func (r Range) isNarrow(a, b, share float64) bool {
	const forRounding = 1.02
	return r.IsWhole && b-a <= 1 || b-a <= forRounding*r.widest(a, b, share)
}
