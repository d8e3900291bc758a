package document

import (
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/amount"
)

// Quantity is a number converted to its base unit, such as seconds or bits per second.
type Quantity struct {
	Value   float64
	Unit    string // s, bit/s, 1/s, B, ppm; "" for plain numbers
	Written string // the unit as it was written
}

// QuantityOf parses a value as a quantity. ok is false if it is not one.
func QuantityOf(v *Value) (q Quantity, ok bool) {
	switch {
	case v.Shape == Number:
		return Quantity{Value: v.float()}, true
	case v.Shape != Text || v.Raw == "":
		return Quantity{}, false
	}
	if plain, err := amount.PlainDuration(v.Raw); err == nil {
		d, err := time.ParseDuration(plain)
		figure := strings.TrimRight(plain, "nuµmsh")
		return Quantity{d.Seconds(), "s", plain[len(figure):]}, err == nil
	}
	figure, unit, ok := amount.Split(v.Raw)
	f, err := strconv.ParseFloat(figure, 64)
	if !ok || err != nil || math.IsInf(f, 0) {
		return Quantity{}, false
	}
	switch {
	case unit == "" && !v.quoted: // such as 08, which YAML treats as a string
		return Quantity{Value: f}, true
	case unit == "%":
		return Quantity{Value: f / 100, Written: unit}, true
	}
	for _, u := range units() {
		if u.name == unit {
			return Quantity{f * u.factor, u.base, unit}, true
		}
	}
	return Quantity{}, false
}

// namedUnit is a unit other than time, with its factor relative to its base unit.
type namedUnit struct {
	name, base string
	factor     float64
}

func units() []namedUnit {
	list := []namedUnit{{"%", "", 0.01}, {"ppm", "ppm", 1}, {"B", "B", 1}, {"kB", "B", 1e3}, {"MB", "B", 1e6}, {"GB", "B", 1e9}}
	for _, u := range frequencyUnits {
		list = append(list, namedUnit{"/" + u.names[0], "1/s", 1 / u.seconds})
	}
	for _, u := range rateUnits {
		list = append(list, namedUnit{u.name, "bit/s", u.bits})
	}
	return list
}

// Text formats another value in the unit in which q was written.
func (q Quantity) Text(value float64) string {
	if q.Unit == "s" {
		return time.Duration(math.Round(value * 1e9)).String()
	}
	for _, u := range units() {
		if u.name == q.Written {
			value /= u.factor
		}
	}
	return strconv.FormatFloat(Rounded(value, 12), 'f', -1, 64) + q.Written
}

// Rounded rounds x to the given number of significant digits.
func Rounded(x float64, digits int) float64 {
	f, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	if err != nil {
		return x
	}
	return f
}
