package findings

import (
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// number formats x with three significant digits, or more if its integer part is longer. Below 0.1 it uses two
// significant digits and at most six decimals.
func number(x float64) string {
	decimals := 3
	for limit := 0.01; decimals < 6 && x < limit; limit /= 10 {
		decimals++
	}
	for limit := 1.0; decimals > 0 && x >= limit; limit *= 10 {
		decimals--
	}
	return fixed(x, decimals)
}

// fixed formats x with at most the given number of decimals.
func fixed(x float64, decimals int) string {
	s := strconv.FormatFloat(x, 'f', decimals, 64)
	if decimals > 0 {
		s = strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	}
	return s
}

// adaptivePercent formats a share without rounding it to 0% or 100%.
func adaptivePercent(share float64) string {
	const digits = 2
	return readable.Share(share, digits, 0)
}

// wholePercent formats a share in whole percent, or with two decimals if it is below 1%.
func wholePercent(share float64) string {
	if share < 0.01 {
		return fixed(100*share, 2) + " %"
	}
	return fixed(100*share, 0) + " %"
}

// unitOf returns the unit in which to show a duration of ns nanoseconds.
func unitOf(ns float64) (size float64, name string) {
	switch {
	case ns >= float64(10*time.Hour):
		return float64(time.Hour), "h"
	case ns >= float64(time.Hour):
		return float64(time.Minute), "min"
	case ns >= 999.5e6:
		return 1e9, "s"
	case ns >= 1e4 || ns == 0:
		return 1e6, "ms"
	}
	return 1e3, "µs"
}

// lasting formats a duration.
func lasting[T time.Duration | sim.Time | float64](ns T) string {
	size, name := unitOf(float64(ns))
	return number(float64(ns)/size) + " " + name
}

// oneLine removes from a user's text any characters that are unsafe in a terminal or in XML.
func oneLine(s string) string { return spell.Line(s, math.MaxInt) }

func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}
