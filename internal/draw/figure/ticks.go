package figure

import (
	"math"
	"strconv"
	"strings"

	"lightcone/internal/draw/chart"
	"lightcone/internal/text/readable"
)

// ticks returns the ticks of an axis that has room for about n labels. A tick with an empty label is a minor tick.
func (s scale) ticks(a Axis, n int) []Tick {
	var list []Tick
	switch {
	case len(a.Ticks) > 0:
		list = a.Ticks
	case s.category:
		for i, name := range a.Categories {
			list = append(list, Tick{At: float64(i), Label: name})
		}
	case s.log:
		list = logTicks(s.min, s.max, n)
	default:
		list = linearTicks(s.min, s.max, n)
	}
	var shown []Tick
	for _, t := range list {
		if s.within(t.At) {
			shown = append(shown, t)
		}
	}
	return shown
}

// linearTicks returns about n multiples of 1, 2 or 5 times a power of ten.
func linearTicks(low, high float64, n int) []Tick {
	rough := (high - low) / float64(max(n, 2))
	power := math.Pow10(int(math.Floor(math.Log10(rough))))
	step := power
	for _, k := range []float64{1, 2, 5, 10} {
		step = k * power
		if step >= rough*(1-1e-9) {
			break
		}
	}
	var list []Tick
	for k := math.Ceil(low/step - 1e-9); k*step <= high+1e-9*step; k++ {
		at := k * step
		list = append(list, Tick{At: at, Label: number(at, step)})
	}
	return list
}

// number formats a multiple of step without floating-point noise.
func number(v, step float64) string {
	digits := max(0, -int(math.Floor(math.Log10(step)+1e-9)))
	if math.Abs(v) >= 1e6 || digits > 5 {
		if v == 0 {
			return "0"
		}
		exact := max(6, 2+int(math.Floor(math.Log10(math.Abs(v)/step)))) // enough digits to distinguish neighboring ticks
		return chart.Brief(readable.Significant(v, exact))
	}
	text := strconv.FormatFloat(v, 'f', digits, 64)
	if v == 0 {
		return "0"
	}
	return text
}

// power formats a power of ten.
func power(e int) string {
	if e >= -4 && e <= 4 {
		return strconv.FormatFloat(math.Pow10(e), 'f', max(0, -e), 64)
	}
	return "1e" + strconv.Itoa(e)
}

// logTicks returns the powers of ten, with their multiples as minor ticks. For a narrow range it also labels the
// multiples of 2 and 5, or falls back to linearTicks.
func logTicks(low, high float64, n int) []Tick {
	first, last := int(math.Floor(math.Log10(low)+1e-9)), int(math.Ceil(math.Log10(high)-1e-9))
	decades := math.Log10(high / low)
	if decades < 0.7 {
		return linearTicks(low, high, n)
	}
	every := int(math.Ceil((decades + 0.1) / float64(max(n, 2))))
	var list []Tick
	for e := first; e <= last; e++ {
		for k := 1; k < 10; k++ {
			t := Tick{At: float64(k) * math.Pow(10, float64(e))}
			switch {
			case k == 1 && mod(e, every) == 0:
				t.Label = power(e)
			case decades*3 <= float64(n) && (k == 2 || k == 5):
				t.Label = Number(t.At)
			case every > 2 && k > 1:
				continue
			}
			list = append(list, t)
		}
	}
	return list
}

func mod(a, n int) int { return ((a % n) + n) % n }

// valueOn formats a value for an axis.
func valueOn(a Axis, v float64) string {
	if i := int(v); len(a.Categories) > 0 && i >= 0 && i < len(a.Categories) {
		return strings.ReplaceAll(a.Categories[i], "\n", " ")
	}
	return valueIn(a.Label, v)
}
