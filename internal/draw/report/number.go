package report

import (
	"math"
	"strconv"

	"lightcone/internal/text/readable"
)

// Number formats a value for a report: integers in full, other values with five significant digits, and NaN as "".
// It uses more digits to show how far a share such as 99.99962 or 0.9999962 is from the whole.
func Number(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case math.IsInf(x, 1):
		return "∞"
	case math.IsInf(x, -1):
		return "-∞"
	case x == math.Trunc(x) && math.Abs(x) < 1e15:
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	digits := 5
	switch { // x may be a share
	case 99 < x && x < 100:
		const beforePoint = 2
		digits = max(digits, beforePoint+readable.Places(100-x, 2))
	case 0.99 < x && x < 1:
		digits = readable.SharePlaces(x, 1, digits)
	}
	x = readable.Round(x, min(digits, 14)) // further digits are floating-point noise
	if size := math.Abs(x); size >= 1e-4 && size < 1e15 {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return strconv.FormatFloat(x, 'e', -1, 64)
}

// Range formats an interval as "1.2 .. 3.4". It returns "" if an end is NaN or the ends are equal.
func Range(low, high float64) string {
	if math.IsNaN(low) || math.IsNaN(high) || low == high {
		return ""
	}
	return Number(low) + " .. " + Number(high)
}
