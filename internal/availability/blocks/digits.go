package blocks

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/analysis/goal"
)

// Apart formats a number with some significant digits, and with more if rounding would take it to a limit.
func Apart(x float64, digits int, limits ...float64) string {
	return strconv.FormatFloat(x, 'g', goal.Digits(x, digits, limits...), 64)
}

// WithNines adds the whole number of nines that an unavailability just misses to some limits. People read it as a goal.
func WithNines(down float64, limits []float64) []float64 {
	return append(slices.Clone(limits), math.Pow(10, math.Floor(math.Log10(down))))
}

// PercentUp formats an availability, given its complement, with all its leading nines and four more digits. It adds
// digits where rounding would take the unavailability to a limit, or the availability up to a whole number of nines.
func PercentUp(down float64, limits ...float64) string {
	if down <= 0 {
		return "100 %"
	}
	if down >= 0.5 {
		var shares []float64
		for _, limit := range limits {
			shares = append(shares, 100*(1-limit))
		}
		return Apart(100*(1-down), 4, shares...) + " %"
	}
	digits := goal.Digits(down, 4, WithNines(down, limits)...)
	zeros := int(math.Ceil(-math.Log10(100*down))) - 1
	if zeros > 13 {
		return "100 % - " + strconv.FormatFloat(100*down, 'g', digits, 64) + " %"
	}
	return complement(strconv.FormatFloat(100*down, 'f', max(2, zeros+digits), 64)) + " %"
}

// complement subtracts a decimal number below 100 from 100, digit by digit.
func complement(text string) string {
	digits := []byte(text)
	borrow := 0
	for i := len(digits) - 1; i >= 0; i-- {
		if digits[i] == '.' {
			continue
		}
		d := 0 - int(digits[i]-'0') - borrow
		borrow = 0
		if d < 0 {
			d += 10
			borrow = 1
		}
		digits[i] = byte('0' + d)
	}
	whole, fraction, _ := strings.Cut(string(digits), ".")
	if len(whole) < 2 {
		whole = "9" + whole
	}
	fraction = strings.TrimRight(fraction, "0")
	if fraction == "" {
		return whole
	}
	return whole + "." + fraction
}
