package goal

import (
	"math"
	"slices"

	"lightcone/internal/text/readable"
)

// Hides reports whether showing x as a rounded number takes it to a limit or past it.
func Hides(rounded, x, limit float64) bool {
	const noise = 1e-13 // a smaller relative difference is not worth more digits
	margin := noise * math.Abs(limit)
	if x > limit+margin {
		return rounded <= limit+margin
	}
	return x < limit-margin && rounded >= limit-margin
}

// Digits returns the number of significant digits, from least on, with which rounding x hides none of the limits.
func Digits(x float64, least int, limits ...float64) int {
	digits := least
	hides := func(limit float64) bool { return Hides(readable.Significant(x, digits), x, limit) }
	for slices.ContainsFunc(limits, hides) {
		digits++
	}
	return digits
}
