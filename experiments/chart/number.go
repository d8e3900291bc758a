package chart

import (
	"strconv"

	"lightcone/internal/readable"
)

// Number formats a number as axis labels do (0.001, 1e-5, 2.5e7), after rounding away floating-point noise.
func Number(v float64) string { return Brief(readable.Significant(v, 12)) }

// Brief formats a number exactly, with as few characters as possible: 0.001, 1e-5, 2.5e7.
func Brief(v float64) string {
	text := strconv.FormatFloat(v, 'g', -1, 64)
	mantissa, exponent, found := cut(text)
	if !found {
		return text
	}
	return mantissa + "e" + exponent
}

// cut splits a number in scientific notation; the exponent loses its plus sign and zeros.
func cut(text string) (mantissa, exponent string, found bool) {
	for i := range text {
		if text[i] == 'e' {
			e, _ := strconv.Atoi(text[i+1:])
			return text[:i], strconv.Itoa(e), true
		}
	}
	return text, "", false
}
