package amount

import (
	"math/bits"
	"strconv"
	"strings"
	"time"
)

// decimal is an exact number: digits times a power of ten. It avoids linking math/big, which would make binaries
// larger.
type decimal struct {
	sign, digits string
	power        int
}

// exact parses a plain number. It rejects exponents of magnitude 100 or more.
func exact(plain string) (decimal, bool) {
	x, exponent, ok := decimalOf(plain)
	return x, ok && -100 < exponent && exponent < 100
}

func decimalOf(plain string) (x decimal, exponent int, ok bool) {
	figure, after, has := strings.Cut(strings.ToLower(plain), "e")
	if has {
		e, err := strconv.ParseInt(after, 10, 16)
		exponent = int(e)
		if err != nil {
			return x, 0, false
		}
	}
	if figure != "" && (figure[0] == '+' || figure[0] == '-') {
		x.sign, figure = figure[:1], figure[1:]
	}
	whole, part, _ := strings.Cut(figure, ".")
	x.digits, x.power = whole+part, exponent-len(part)
	return x, exponent, x.digits != "" && strings.Trim(x.digits, "0123456789") == ""
}

// times returns x times factor, truncated toward 0. It also reports whether the result is exact and whether it fits in
// an int64.
func (x decimal) times(factor uint64) (n int64, whole, fits bool) {
	const room = 20 // extra digits for the product
	digits := []byte(strings.Repeat("0", room+max(-x.power, 0)) + x.digits + strings.Repeat("0", max(x.power, 0)))
	var carry, digit uint64
	for i := len(digits) - 1; i >= 0; i-- {
		high, low := bits.Mul64(uint64(digits[i]-'0'), factor)
		low, over := bits.Add64(low, carry, 0)
		carry, digit = bits.Div64(high+over, low, 10)
		digits[i] = '0' + byte(digit)
	}
	point := len(digits) + min(x.power, 0)
	n, err := strconv.ParseInt(x.sign+string(digits[:point]), 10, 64)
	return n, strings.Trim(string(digits[point:]), "0") == "", err == nil
}

// Times multiplies a plain number, such as -1.5e3, by a positive unit. The result is exact to the nanosecond, truncated
// toward 0. Times returns false if plain is not a number or the result overflows.
func Times(plain string, unit time.Duration) (time.Duration, bool) {
	x, _, ok := decimalOf(plain)
	if !ok {
		return 0, false
	}
	n, _, fits := x.times(uint64(unit))
	return time.Duration(n), fits
}
