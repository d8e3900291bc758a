package dist

import (
	"math"
	"strconv"
	"strings"

	"lightcone/internal/input/amount"
)

// Unit is the unit of the values in a distribution's text form.
type Unit uint8

const (
	// Numbers have no unit: 0.5.
	Numbers Unit = iota
	// Durations are in nanoseconds. They are written with ns, us (or µs), ms, s, m or h, as in 10ms, or with any unit
	// that amount.Duration accepts.
	Durations
	// PPM values are in parts per million, and are written with ppm or ppb, as in 50ppm.
	PPM
)

// suffix is a unit suffix. It multiplies a value by 10^power and by factor, which covers multiples that are not powers
// of ten.
type suffix struct {
	name   string
	power  int
	factor float64
}

// suffixes lists each unit's suffixes, starting with those that Format uses, in ascending order.
var suffixes = [...][]suffix{
	Numbers:   {{"%", -2, 1}},
	Durations: {{"ns", 0, 1}, {"us", 3, 1}, {"ms", 6, 1}, {"s", 9, 1}, {"µs", 3, 1}, {"m", 9, 60}, {"h", 9, 3600}},
	PPM:       {{"ppm", 0, 1}, {"ppb", -3, 1}},
}

// formatted gives, for each unit, the number of suffixes that Format chooses from.
var formatted = [...]int{Numbers: 0, Durations: 4, PPM: 1}

func (u Unit) String() string {
	switch u {
	case Durations:
		return "durations"
	case PPM:
		return "ppm"
	}
	return "numbers"
}

// want describes a value of the unit, for error messages.
func (u Unit) want() string {
	switch u {
	case Durations:
		return "a duration such as 10ms"
	case PPM:
		return "a rate such as 50ppm"
	}
	return "a number without a unit"
}

// suffix returns the suffix with the given name.
func (u Unit) suffix(name string) (suffix, bool) {
	name = strings.ReplaceAll(name, "μ", "µ") // accept Greek mu for the micro sign
	for _, s := range suffixes[u] {
		if s.name == name {
			return s, true
		}
	}
	if plain, is, ok := amount.Unit(name); ok && u == Durations {
		if plain != "" {
			return u.suffix(plain)
		}
		return suffix{name, 9, is.Seconds()}, true
	}
	return suffix{}, false
}

func (u Unit) suffixNames() []string {
	var names []string
	for _, s := range suffixes[u] {
		names = append(names, s.name)
	}
	return names
}

// value converts digits, an unsigned decimal number, to the base unit. It rounds only once if the suffix is a power of
// ten, so that the output of Format parses back exactly.
func (s suffix) value(digits string) float64 {
	mantissa, exponent, _ := strings.Cut(strings.ToLower(digits), "e")
	e, _ := strconv.Atoi(exponent)
	if e > 10000 || e < -10000 || len(exponent) > 6 {
		return math.Inf(1) // out of range for every parameter
	}
	x, _ := strconv.ParseFloat(mantissa+"e"+strconv.Itoa(e+s.power), 64)
	return float64(x * s.factor)
}

// appendValue appends x, a value in unit u, using the largest suffix that keeps the number at least 1.
func appendValue(b []byte, x float64, u Unit) []byte {
	n := formatted[u]
	if n == 0 {
		return strconv.AppendFloat(b, x, 'g', -1, 64)
	}
	best := suffixes[u][0]
	for _, s := range suffixes[u][1:n] {
		if math.Abs(x) >= pow10(s.power) {
			best = s
		}
	}
	return append(appendShifted(b, x, best.power), best.name...)
}

func pow10(n int) float64 {
	p := 1.0
	for range n {
		p = float64(p * 10)
	}
	return p
}

// appendShifted appends the shortest decimal form of x, divided exactly by 10^power.
func appendShifted(b []byte, x float64, power int) []byte {
	text := strconv.FormatFloat(x, 'e', -1, 64)
	mantissa, exponent, found := strings.Cut(text, "e")
	if !found { // NaN or infinite, which only error messages contain
		return append(b, text...)
	}
	sign := strings.HasPrefix(mantissa, "-")
	digits := strings.Replace(strings.TrimPrefix(mantissa, "-"), ".", "", 1)
	e, _ := strconv.Atoi(exponent)
	e -= power
	if sign {
		b = append(b, '-')
	}
	switch point := e + 1; { // digits before the decimal point
	case point > 21 || point < -5:
		b = append(b, digits[0])
		if len(digits) > 1 {
			b = append(append(b, '.'), digits[1:]...)
		}
		return strconv.AppendInt(append(b, 'e'), int64(e), 10)
	case point <= 0:
		b = append(append(b, "0."...), strings.Repeat("0", -point)...)
		return append(b, digits...)
	case point >= len(digits):
		b = append(b, digits...)
		return append(b, strings.Repeat("0", point-len(digits))...)
	default:
		b = append(b, digits[:point]...)
		return append(append(b, '.'), digits[point:]...)
	}
}
