package sweepspec

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/text/mismatch"
)

// frame holds the size of a plot and the ranges of its axes, as far as its spec sets them.
type frame struct {
	width, height float64 // in centimeters; 0 is the default
	ranges        [2]*axisRange
}

// axisRange is the range of an axis. An infinite end fits the data.
type axisRange struct{ low, high float64 }

// isPositive reports whether a logarithmic axis can have the range.
func (a axisRange) isPositive() bool { return a.high > 0 && (a.low > 0 || math.IsInf(a.low, -1)) }

// matchFrame reads the size and the ranges. The kind of plot and its logarithmic axes must be resolved.
func (r *plotting) matchFrame(say func(error)) {
	var err error
	if r.frame.width, err = parseLength(r.spec.Width); err != nil {
		say(mismatch.Got("width is %q", r.spec.Width).Want("%v", err))
	}
	if r.frame.height, err = parseLength(r.spec.Height); err != nil {
		say(mismatch.Got("height is %q", r.spec.Height).Want("%v", err))
	}
	hasCategories := [2]bool{r.categories(), r.kind == "heat"}
	for axis, text := range [2]string{r.spec.XRange, r.spec.YRange} {
		if text == "" {
			continue
		}
		key := [2]string{"x-range", "y-range"}[axis]
		span, ok := parseRange(text)
		switch {
		case !ok:
			say(mismatch.Got("%s is %q", key, text).Want("LOW..HIGH in the unit of the axis, with LOW below HIGH, such as 0..500, 0.. or ..500"))
		case hasCategories[axis]:
			say(mismatch.Got("%s is %s and the axis has categories (kind %s)", key, text, r.kind).Want("no range; choose levels with where"))
		case r.spec.Log != "" && r.log[axis] && !span.isPositive():
			say(mismatch.Got("%s is %s and log is %s", key, text, r.spec.Log).Want("ends above 0"))
		default:
			r.frame.ranges[axis] = &span
		}
	}
}

// parseRange parses 0..500, 0.. or ..500.
func parseRange(text string) (axisRange, bool) {
	low, high, found := strings.Cut(text, "..")
	ok := found && low+high != ""
	end := func(text string, open float64) float64 {
		if text == "" {
			return open
		}
		x, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		ok = ok && err == nil
		return x
	}
	span := axisRange{low: end(low, math.Inf(-1)), high: end(high, math.Inf(1))}
	return span, ok && span.low < span.high
}

// parseLength returns a length such as 3.3in in centimeters, and 0 for "". The error says what is wanted.
func parseLength(text string) (float64, error) {
	if text == "" {
		return 0, nil
	}
	const minimum, limit = 3, 100
	centimeters := map[string]float64{"cm": 1, "mm": 0.1, "in": 2.54, "pt": 2.54 / 72}
	unitAt := max(len(text)-len("cm"), 0)
	number, err := strconv.ParseFloat(strings.TrimSpace(text[:unitAt]), 64)
	length := number * centimeters[text[unitAt:]]
	if err != nil || !(minimum <= length && length <= limit) {
		return 0, fmt.Errorf("a length from %dcm to %dcm, in cm, mm, in or pt, such as 8.5cm", minimum, limit)
	}
	return length, nil
}

// allowRanges makes linear each axis whose range a logarithmic one cannot have.
func (r *plotting) allowRanges() {
	for axis, span := range r.frame.ranges {
		if span != nil && !span.isPositive() {
			r.log[axis] = false
		}
	}
}

// setRanges gives the axes of a panel their ranges.
func (r *plotting) setRanges(panel *chart.Panel) {
	if r.across != nil && !r.log[0] && strings.HasPrefix(r.across.unit[1].unit, "1/") { // load starts from nothing
		panel.X.Max = math.Inf(1)
	}
	for i, axis := range [2]*chart.Axis{&panel.X, &panel.Y} {
		if span := r.frame.ranges[i]; span != nil {
			axis.Min = span.low
			axis.Max = span.high
			axis.Ticks = nil // the levels may cover only a part of the range
		}
	}
}
