package declare

import (
	"fmt"
	"slices"
	"time"

	"lightcone/sim/measure"
)

// Duration returns the metric for a length of time, such as the longest of some intervals. The unit is "ms", "s" or "h".
func Duration(name, unit string, length measure.Length) Measure {
	m := Plain(name, unit, inUnit(length.Duration, unit), 1)
	m.Above = length.AtLeast
	return m
}

// MeanDuration returns the metric for the mean length of successive intervals. It has no value if there are none, and
// no standard error if it is a lower bound. The unit is "ms", "s" or "h".
func MeanDuration(name, unit string, list measure.Intervals) Measure {
	m := Successive(name, unit, len(list), func(i int) float64 { return inUnit(list[i].Length(), unit) })
	if list.Mean().AtLeast {
		m.Above = true
		m.cut = cutShortOf(list)
		m.Error = 0
		m.Batches = 0
		m.TooShort = false
	}
	return m
}

// cutShort describes the intervals of a mean that the warm-up or the end of the run cut short.
type cutShort struct {
	some    bool
	open    int
	longest time.Duration
}

func cutShortOf(list measure.Intervals) cutShort {
	cut := slices.DeleteFunc(slices.Clone(list), func(i measure.Interval) bool { return !i.Open && !i.Begun })
	return cutShort{some: len(cut) > 0, open: len(cut) - cut.Ends(), longest: cut.Longest().Duration}
}

// Recurring prepares a result of MeanDuration for pooling over runs whose faults recur. Some of those runs end within an
// interval, however long they are. In a steady state, the total time per interval that ended estimates the mean all the
// same. An interval that takes a quarter of the measured time suggests that the run is stuck, and stays a lower bound.
func (m Measure) Recurring(measured time.Duration) Measure {
	if m.cut.some && !m.Unbiased && m.cut.longest < measured/4 {
		m.Whole -= float64(m.cut.open)
		m.Unbiased = true
	}
	return m
}

func inUnit(d time.Duration, unit string) float64 {
	switch unit {
	case "ms":
		return float64(d) / float64(time.Millisecond)
	case "s":
		return d.Seconds()
	case "h":
		return d.Hours()
	}
	panic(fmt.Sprintf("declare: the unit of a duration is %q, want ms, s or h", unit))
}
