package cli

import (
	"math"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/report"
)

// Number formats a value with up to five significant digits. It returns "" for NaN.
func Number(f float64) string { return report.Number(f) }

// Interval formats a metric's confidence interval. It returns "" if the interval is unknown or has no width.
func Interval(m result.Measure) string { return report.Range(m.Low, m.High) }

// SaturatedDuration converts seconds to a duration without overflowing.
func SaturatedDuration(seconds float64) time.Duration {
	return time.Duration(min(seconds*float64(time.Second), math.MaxInt64/2))
}

// RoughDuration formats a duration in its largest unit, such as "3 days" or "12 min".
func RoughDuration(d time.Duration) string {
	const day = 24 * time.Hour
	for _, u := range []struct {
		unit time.Duration
		name string
	}{{365 * day, " years"}, {day, " days"}, {time.Hour, " h"}, {time.Minute, " min"}} {
		if n := float64(d) / float64(u.unit); n >= 1 {
			if n >= 10 {
				n = math.Round(n)
			}
			return strconv.FormatFloat(math.Round(10*n)/10, 'f', -1, 64) + u.name
		}
	}
	return strconv.Itoa(int(math.Ceil(d.Seconds()))) + " s"
}

// RoughSize formats a size in its largest unit, such as "120 GB".
func RoughSize(n float64) string {
	for _, u := range []struct {
		size float64
		name string
	}{{1e12, " TB"}, {1e9, " GB"}} {
		if n >= 10*u.size {
			return strconv.FormatFloat(math.Round(n/u.size), 'f', -1, 64) + u.name
		}
		if n >= u.size {
			return strconv.FormatFloat(math.Round(10*n/u.size)/10, 'f', -1, 64) + u.name
		}
	}
	return strconv.FormatFloat(math.Ceil(n/1e6), 'f', -1, 64) + " MB"
}
