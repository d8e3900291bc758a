// Package readable rounds numbers, and chooses units of time, for people to read. Files do not use it.
package readable

import (
	"math"
	"strconv"
	"strings"
)

// Round rounds x to the given number of significant digits. It keeps more if the leading digit would change, so 596
// never becomes 600, and 99.9999 never becomes 100.
func Round(x float64, digits int) float64 {
	if x == 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return x
	}
	return parse(Fixed(x, Places(x, digits)))
}

// Places returns the number of decimal places at which x has the given number of significant digits. The result is
// negative if the last of those digits is before the decimal point.
func Places(x float64, digits int) int {
	_, exponent := leading(denoised(x))
	return digits - 1 - exponent
}

// Fixed formats a finite x with the given number of decimal places; -2 rounds to hundreds. It uses more places if the
// leading digit would change, so only 0 is written as 0.
func Fixed(x float64, places int) string {
	if x == 0 {
		return strconv.FormatFloat(0, 'f', max(places, 0), 64)
	}
	clean := denoised(x)
	digit, exponent := leading(clean)
	for places = max(places, -exponent); ; places++ {
		rounded := Significant(x, places+exponent+1)
		if d, e := leading(rounded); d == digit && e == exponent {
			return strconv.FormatFloat(rounded, 'f', max(places, 0), 64)
		}
		if clean == Significant(clean, places+exponent+1) { // x is just short of clean, and only by noise
			return strconv.FormatFloat(clean, 'f', max(places, 0), 64)
		}
	}
}

// denoised removes the error of floating-point arithmetic and numerical solvers, by which 0.2 may be 0.19999999999.
func denoised(x float64) float64 {
	if 0.99 < x && x < 1 || 99 < x && x < 100 {
		return Significant(x, 14) // durabilities have eleven nines and more
	}
	return Significant(x, 9)
}

// leading returns the first significant digit of x, and its power of ten.
func leading(x float64) (digit byte, exponent int) {
	mantissa, power, _ := strings.Cut(strconv.FormatFloat(math.Abs(x), 'e', -1, 64), "e")
	exponent, _ = strconv.Atoi(power)
	return mantissa[0], exponent
}

// Significant rounds x to the given number of significant digits, even if that changes the leading digit.
func Significant(x float64, digits int) float64 {
	return parse(strconv.FormatFloat(x, 'e', digits-1, 64))
}

func parse(text string) float64 {
	x, _ := strconv.ParseFloat(text, 64) // strconv wrote the text
	return x
}
