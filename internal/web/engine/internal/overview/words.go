package overview

import (
	"math"
	"strconv"
	"time"

	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// Roughly formats a time with four digits, in the unit that the diagram uses.
func Roughly(t sim.Time) string {
	switch d := time.Duration(t); {
	case d < 0 && -d > 0: // the most negative duration has no opposite
		return "-" + Roughly(-t)
	case d >= 48*time.Hour:
		return digits(d.Hours()/24) + "d"
	case d >= 2*time.Hour:
		return digits(d.Hours()) + "h"
	case d >= time.Second:
		return digits(d.Seconds()) + "s"
	case d >= time.Millisecond:
		return digits(float64(d)/1e6) + "ms"
	default:
		return d.String()
	}
}

func digits(x float64) string { return strconv.FormatFloat(readable.Significant(x, 4), 'f', -1, 64) }

// probability formats an availability as a fraction.
func probability(a float64) string { return rounded(a, decimalsOf(a)) }

// availabilityPercent formats an availability as a percentage.
func availabilityPercent(a float64) string {
	const digits, places = 3, 2
	return readable.Share(a, digits, places)
}

// decimalsOf returns the number of decimals that show three digits of the unavailability, so that 0.99996 does not become 1.
func decimalsOf(a float64) int {
	const fewest, limit = 4, 15
	if a >= 1 {
		return fewest
	}
	nines := int(-math.Log10(1 - a))
	return min(max(nines+3, fewest), limit)
}

// rounded formats a number without trailing zeros.
func rounded(x float64, decimals int) string {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'f', decimals, 64), 64)
	return strconv.FormatFloat(x, 'f', -1, 64)
}
