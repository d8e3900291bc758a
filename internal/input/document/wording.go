package document

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// QuantityText formats the values of one metric for use in sentences, with no more digits than their precision
// justifies.
type QuantityText struct {
	unit  string // follows a value, with a leading space
	Apart string // follows a difference, with a leading space
	scale float64
	whole float64 // see Unit.whole
}

// TextOf returns the formatter for a metric. Shares are in percent, and other values have their unit.
func TextOf(m runs.Measure) QuantityText { return textIn(m, UnitFor(m)) }

// TextIn returns the formatter for a metric of a sweep, in the unit of the sweep's tables and plots.
func TextIn(t *runs.Table, metric int) QuantityText {
	return textIn(t.Measures[metric], UnitIn(t, metric))
}

func textIn(m runs.Measure, u Unit) QuantityText {
	q := u.bare()
	switch {
	case u.Percent():
		q.unit = " %"
		q.Apart = " percentage points"
		return q
	case u.Name == "" || m.Speaks():
	case strings.HasPrefix(u.Name, "1/"): // 201/s
		q.unit = u.Name[1:]
	default:
		q.unit = " " + u.Name
	}
	q.Apart = q.unit
	return q
}

// The significant digits of a value without a confidence interval.
const (
	exactDigits  = 4 // every run gave the value, or it describes a single run
	unsureDigits = 3 // its precision is unknown
)

// Places returns the number of decimal places to print for an estimate. It is negative if digits before the point are
// uncertain too. The last printed digit is the first digit of the confidence interval's half-width, or the second if
// the first is 1. In a lopsided interval it is the second digit of the lower end. ok is false if there is no interval.
func (q QuantityText) Places(e runs.Estimate) (n int, ok bool) {
	half := q.scale * (e.High - e.Low) / 2
	size := math.Abs(q.scale * e.Value)
	if size < q.whole {
		size = max(min(size, q.whole-size), 1e-8*size) // the digits of a share begin after its nines
	}
	const noise = 1e-6 // a narrower interval comes from rounding, such as that of clocks to nanoseconds
	if !(half > noise*size) || math.IsInf(half, 1) {
		return 0, false
	}
	if lopsided(e.Low, e.Value, e.High) {
		return readable.Places(q.scale*e.Low, 2), true
	}
	return -int(math.Floor(math.Log10(half / 2))), true
}

// lopsided reports whether a confidence interval is wide and skewed, like 60 to 5880 around 596. Its half-width then
// says nothing about the precision of its lower end.
func lopsided(low, value, high float64) bool {
	return low > 0 && high > 3*low && high-value > 1.5*(value-low)
}

// Value formats an estimate with as many decimal places as its precision justifies.
func (q QuantityText) Value(e runs.Estimate) string { return q.With(q.within(e, e.Value), q.unit) }

// Interval formats the ends of an estimate's confidence interval, without a unit: 4.5 to 4.9.
func (q QuantityText) Interval(e runs.Estimate) string { return strings.Join(q.Ends(e), " to ") }

// Ends formats the lower and the upper end of a confidence interval.
func (q QuantityText) Ends(e runs.Estimate) []string {
	return []string{q.within(e, e.Low), q.within(e, e.High)}
}

// within formats the value of an estimate, or an end of its confidence interval.
func (q QuantityText) within(e runs.Estimate, x float64) string {
	if math.IsNaN(e.Low) { // a single run, or too few events
		return q.significant(x, unsureDigits)
	}
	n, ok := q.Places(e)
	if ok && lopsided(e.Low, e.Value, e.High) {
		n = readable.Places(q.scale*x, 2)
	}
	return q.Write(x, n, ok)
}

// With appends a unit to a number: 1 message, 2 messages, 1 attempt per call.
func (q QuantityText) With(number, unit string) string {
	if number == "1" && len(unit) > len(" ms") {
		if noun, per, ok := strings.Cut(unit, "s per "); ok && len(noun) >= len(" ms") {
			return number + noun + " per " + per
		}
		unit = strings.TrimSuffix(unit, "s")
	}
	return number + unit
}

// Write formats a number with the given decimal places or, if known is false, with four significant digits. A share
// gets more if they are needed to tell it from 100 %.
func (q QuantityText) Write(x float64, places int, known bool) string {
	if !known || x == 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return q.significant(x, exactDigits)
	}
	x *= q.scale
	if math.Abs(x) < math.Pow10(-places-4) { // an exponent is shorter than so many zeros
		return report.Number(readable.Round(x, 1))
	}
	return readable.Fixed(x, readable.SharePlaces(x, q.whole, places))
}

// significant formats a number with the given significant digits, and without trailing zeros. A whole number may be a
// count, so it keeps all its digits.
func (q QuantityText) significant(x float64, digits int) string {
	x *= q.scale
	if x == math.Trunc(x) || math.IsNaN(x) {
		return report.Number(x)
	}
	places := readable.Places(x, digits)
	if nines := readable.SharePlaces(x, q.whole, 0); nines > 0 {
		more := digits - unsureDigits // than the first digit after the nines
		digits += max(0, nines+more-places)
	}
	return report.Number(readable.Round(x, digits))
}

// Both formats two estimates, with extra digits if that is needed to show a significant difference.
func (q QuantityText) Both(a, b runs.Estimate, d runs.Difference) (string, string) {
	first, second := q.Value(a), q.Value(b)
	if n, ok := q.Places(d.Estimate); first == second && ok && d.Significant() {
		return q.With(q.Write(a.Value, n, true), q.unit), q.With(q.Write(b.Value, n, true), q.unit)
	}
	return first, second
}

// Difference formats the size of a difference without its sign: 4.7 percentage points (95 % confidence interval 4.5 to
// 4.9).
func (q QuantityText) Difference(d runs.Difference) string {
	size := d.Estimate
	if d.Value < 0 {
		size.Value = -d.Value
		size.Low = -d.High
		size.High = -d.Low
	}
	text := q.With(q.within(size, size.Value), q.Apart)
	if _, ok := q.Places(size); ok {
		return text + " (95 % confidence interval " + q.Interval(size) + ")"
	}
	return text + fmt.Sprintf(" in each of the %d runs", d.N)
}

// headEnd matches the end of the head noun in a metric's name.
var headEnd = regexp.MustCompile(` (per|of|that|by|until|for|in|with|to|at|since|between|from)\b|,`)

// Plural reports whether a metric's name takes a plural verb, as "stale reads" and "elections won" do.
func Plural(name string) bool {
	if at := headEnd.FindStringIndex(name); at != nil && at[0] > 0 {
		name = name[:at[0]]
	}
	words := strings.Fields(name)
	if len(words) == 0 {
		return false
	}
	several := func(w string) bool {
		return strings.HasSuffix(w, "s") && !strings.HasSuffix(w, "ss") && !strings.HasSuffix(w, "us") && !strings.HasSuffix(w, "is")
	}
	return several(words[0]) || several(words[len(words)-1])
}

// Subject returns a metric's name for use in a sentence: "latency, median" becomes "latency (median)".
func Subject(name string) string {
	if noun, which, ok := strings.Cut(name, ", "); ok {
		return noun + " (" + which + ")"
	}
	return name
}

// Counting formats a count with a noun: 1 run, 2 runs.
func Counting(n int, what string) string { return prose.Count(n, what) }

// ThreeDigits formats a number with three significant digits, and without an exponent if it has an ordinary size.
func ThreeDigits(f float64) string {
	if f >= 1000 && f < 1e6 {
		return readable.Fixed(f, 0)
	}
	if f >= 1e6 {
		return strconv.FormatFloat(readable.Round(f, 3), 'e', -1, 64)
	}
	return strconv.FormatFloat(readable.Round(f, 3), 'g', -1, 64)
}
