package readable

import (
	"math"
	"slices"
)

// The units of time that are longer than a second, in seconds. A year has 365 days, as in a scenario.
const (
	minute = 60
	hour   = 60 * minute
	day    = 24 * hour
	year   = 365 * day
)

type timeUnit struct {
	name    string
	seconds float64
	below   float64 // times of this many seconds or more take a longer unit
}

var timeUnits = []timeUnit{
	{"ms", 1e-3, 10},
	{"s", 1, 10 * minute},
	{"min", minute, 2 * hour},
	{"h", hour, 1000 * hour}, // failure rates are commonly given in hours
	{"days", day, 2 * year},
	{"years", year, math.Inf(1)},
}

func indexOf(unit string) int {
	return slices.IndexFunc(timeUnits, func(u timeUnit) bool { return u.name == unit })
}

// IsTime reports whether TimeUnit can convert from a unit.
func IsTime(unit string) bool { return indexOf(unit) >= 0 }

// TimeUnit returns one unit in which to show all the values, which are in the given unit, and the factor that converts
// them. It keeps the given unit if the values are easy to read in it, or if it is not a unit of time.
func TimeUnit(unit string, values ...float64) (name string, scale float64) {
	i := indexOf(unit)
	size := typical(values)
	if i < 0 || size == 0 {
		return unit, 1
	}
	own := timeUnits[i]
	seconds := size * own.seconds
	if size >= 0.01 && seconds < own.below {
		return unit, 1
	}
	best := timeUnits[0]
	for _, longer := range timeUnits[1:] {
		if seconds >= best.below {
			best = longer
		}
	}
	return best.name, own.seconds / best.seconds
}

// typical returns a size that stands for all the values, or 0 if none has a size. It is the middle of their range on a
// logarithmic scale, but close enough to the largest that no value needs many digits.
func typical(values []float64) float64 {
	smallest, largest := math.Inf(1), 0.0
	for _, v := range values {
		if size := math.Abs(v); size > 0 && !math.IsInf(size, 1) {
			smallest = min(smallest, size)
			largest = max(largest, size)
		}
	}
	if largest == 0 {
		return 0
	}
	return max(math.Sqrt(smallest*largest), largest/30)
}

// AxisUnit is the unit of time in which an axis shows its values.
type AxisUnit struct {
	Name  string
	Scale float64 // converts the values to this unit
}

// axisUnits change to days sooner than timeUnits do, because a reader places an event in a month by its day.
var axisUnits = []timeUnit{
	{"µs", 1e-6, 1e-3},
	{"ms", 1e-3, 2},
	{"s", 1, 10 * minute},
	{"min", minute, 3 * hour},
	{"h", hour, 5 * day},
	{"days", day, 2 * year},
	{"years", year, math.Inf(1)},
}

// AxisUnitFor returns the unit for an axis whose values, in "s" or "ms", reach the given size. It keeps their unit if
// they are easy to read in it.
func AxisUnitFor(unit string, size float64) AxisUnit {
	own := axisUnits[slices.IndexFunc(axisUnits, func(u timeUnit) bool { return u.name == unit })]
	seconds := size * own.seconds
	if !(size > 0) || size >= 0.1 && seconds < own.below {
		return AxisUnit{Name: unit, Scale: 1}
	}
	best := axisUnits[0]
	for _, longer := range axisUnits[1:] {
		if seconds >= best.below {
			best = longer
		}
	}
	return AxisUnit{Name: best.name, Scale: own.seconds / best.seconds}
}

// Label returns the label of an axis that shows a quantity in this unit, such as "time (h)".
func (u AxisUnit) Label(quantity string) string { return quantity + " (" + u.Name + ")" }
