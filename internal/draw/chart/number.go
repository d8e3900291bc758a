package chart

import (
	"strconv"
	"strings"

	"lightcone/internal/text/readable"
)

// Number formats a number as axis labels do (0.001, 1e-5, 2.5e7), after rounding away floating-point noise.
func Number(v float64) string { return Brief(readable.Significant(v, 12)) }

// Brief formats a number exactly, with as few characters as possible: 0.001, 1e-5, 2.5e7.
func Brief(v float64) string {
	text := strconv.FormatFloat(v, 'g', -1, 64)
	mantissa, exponent, found := strings.Cut(text, "e")
	if !found {
		return text
	}
	power, _ := strconv.Atoi(exponent) // drops its plus sign and zeros
	return mantissa + "e" + strconv.Itoa(power)
}
