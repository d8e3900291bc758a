package result

import (
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// ShareOfTime returns part/whole as a metric with n observations.
func ShareOfTime(name, unit string, part, whole time.Duration, n int) Measure {
	m := declare.Share(name, unit, part.Seconds(), whole.Seconds()).As(measure.KindTimeShare)
	m.N = n
	return m
}

// PerEvent sets the numerator and denominator with which a time-per-event metric is pooled over runs: the total time
// and the number of events. A run without an event then still contributes its time.
func PerEvent(m Measure, times []float64, events int) Measure {
	for _, t := range times {
		m.Part += t
	}
	m.Whole = float64(events)
	return m
}

// WithSums sets the numerator and denominator by which a metric is pooled over runs.
func WithSums(m Measure, part, whole float64) Measure {
	m.Part, m.Whole = part, whole
	return m
}

// Ended returns how many of the given number of outages have ended. The parameter open is true if the last one is still
// in progress.
func Ended(outages int, open bool) int {
	if open && outages > 0 {
		return outages - 1
	}
	return outages
}
