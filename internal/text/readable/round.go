// Package readable rounds numbers, and chooses units of time, for people to read. Files do not use it.
package readable

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Round rounds x to the given number of significant digits.
func Round(x float64, digits int) float64 {
	if x == 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return x
	}
	return Significant(denoised(x), digits)
}

// Percent formats a share, such as 0.125, as a percentage with at most the given number of significant digits.
func Percent(share float64, digits int) string {
	return fmt.Sprintf("%v %%", Round(100*share, digits))
}

// Share formats a share as a percentage without trailing zeros. It shows the given number of digits of the distance to 0 % or
// 100 %, whichever is nearer, so that it rounds to neither. It has at least the given number of decimal places.
func Share(share float64, digits, places int) string {
	const noise = 1e-13
	if rest := min(share, 1-share); rest > noise {
		places = max(places, Places(100*rest, digits))
	}
	rounded := parse(strconv.FormatFloat(100*share, 'f', places, 64))
	return strconv.FormatFloat(rounded, 'f', -1, 64) + " %"
}

// Places returns the number of decimal places at which x has the given number of significant digits. The result is
// negative if the last of those digits is before the decimal point.
func Places(x float64, digits int) int {
	return digits - 1 - exponent(denoised(x))
}

// SharePlaces returns the number of decimal places that show how far a share falls short of the whole, which is 1 or
// 100: at least the given number, and enough that 99.9997 does not become 100.
func SharePlaces(share, whole float64, places int) int {
	rest := whole - denoised(share)
	if !(0 < rest && rest < whole/10) {
		return places
	}
	return max(places, Places(Significant(rest, 3), 1))
}

// Fixed formats a finite x with the given number of decimal places; -2 rounds to hundreds. It keeps one significant
// digit, so only 0 is written as 0.
func Fixed(x float64, places int) string {
	if x == 0 {
		return strconv.FormatFloat(0, 'f', max(places, 0), 64)
	}
	power := exponent(denoised(x))
	digits := max(places+power+1, 1)
	rounded := Significant(x, digits)
	return strconv.FormatFloat(rounded, 'f', max(places, -exponent(rounded), 0), 64)
}

// denoised removes the error of floating-point arithmetic and numerical solvers, by which 0.2 may be 0.19999999999.
func denoised(x float64) float64 {
	if 0.99 < x && x < 1 || 99 < x && x < 100 {
		return Significant(x, 14) // durabilities have eleven nines and more
	}
	return Significant(x, 9)
}

// exponent returns the power of ten of the first significant digit of x.
func exponent(x float64) int {
	_, power, _ := strings.Cut(strconv.FormatFloat(x, 'e', -1, 64), "e")
	n, _ := strconv.Atoi(power)
	return n
}

// Significant is like Round, but takes every digit of x at face value.
func Significant(x float64, digits int) float64 {
	return parse(strconv.FormatFloat(x, 'e', digits-1, 64))
}

func parse(text string) float64 {
	x, _ := strconv.ParseFloat(text, 64) // strconv wrote the text
	return x
}
