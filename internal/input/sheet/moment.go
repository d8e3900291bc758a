package sheet

import (
	"math"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/notation"
)

// ParseDuration parses a duration with a unit. See amount.Duration.
func ParseDuration(s string) (time.Duration, bool) {
	d, err := amount.Duration(s)
	return d, err == nil
}

// times parses a decimal number and multiplies it by unit, exactly to the nanosecond.
func times(s string, unit time.Duration) (time.Duration, bool) {
	if d, ok := decimal(s, unit); ok {
		return d, true
	}
	if len(s) > 40 || strings.Trim(s, "0123456789.+-eE") != "" {
		return 0, false
	}
	if _, exponent, ok := strings.Cut(strings.ToLower(s), "e"); ok && len(exponent) > 3 {
		return 0, false
	}
	return amount.Times(s, unit)
}

// decimal is the fast path of times, for a few digits with an optional point and a unit that is a power of ten.
func decimal(s string, unit time.Duration) (time.Duration, bool) {
	whole, part, _ := strings.Cut(s, ".")
	if whole == "" || len(whole) > 9 || len(part) > 18 {
		return 0, false
	}
	n, rest := time.Duration(0), unit
	for i := range len(whole) {
		if whole[i] < '0' || whole[i] > '9' {
			return 0, false
		}
		n = n*10 + time.Duration(whole[i]-'0')
	}
	if n >= math.MaxInt64/unit {
		return 0, false
	}
	n *= unit
	for i := range len(part) {
		if part[i] < '0' || part[i] > '9' {
			return 0, false
		}
		rest /= 10
		n += time.Duration(part[i]-'0') * rest
	}
	return n, true
}

// ParseMoment parses a date with an optional time of day, in UTC unless it has a zone. It rejects dates such as
// 1/2/2026, in which day and month are ambiguous.
func ParseMoment(s string) (time.Time, bool) {
	var none notation.Column
	at, ok, _ := notation.Style{Column: &none, Table: &none}.Date(s)
	return at, ok
}

// Zero is the date and time at which a run starts. It is used to convert a table's dates and Unix times to times since
// the start.
type Zero struct {
	At    time.Time
	Known bool
}

// When parses the cell at a row and column as a time since the start of the run. The cell may be a duration, or a number
// in the unit of the column's heading, by default seconds. If zero is known, it may also be a date or a Unix time. A Unix
// time is in seconds unless that would be centuries ahead, in which case it is in milliseconds, microseconds or nanoseconds.
func (t *Table) When(r Row, column int, zero Zero) (time.Duration, *Problem) {
	if p := t.UnknownUnit(column); p != nil {
		if _, notNumber := t.Number(r.Cells[column]); notNumber == nil {
			return 0, p
		}
	}
	return t.time(r.Cells[column], zero, t.Unit(column))
}

func (t *Table) time(c Cell, zero Zero, unit time.Duration) (time.Duration, *Problem) {
	const want = "a time since the start, such as 1.5s, or 90.5 in seconds"
	switch at, isDate, p := t.styleOf(c).Date(c.Text); {
	case p != nil:
		return 0, c.Wrong(p.Got, p.Want)
	case isDate && !zero.Known:
		return 0, c.unanchored("a date", at)
	case isDate:
		return at.Sub(zero.At), nil
	}
	text, p := t.Plain(c)
	if p != nil {
		return 0, p
	}
	if strings.Trim(text, "0123456789.+-eE") != "" {
		if d, ok := ParseDuration(text); ok {
			return d, nil
		}
	}
	units := []time.Duration{unit}
	if unit == 0 {
		units = []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}
	}
	for i, unit := range units {
		d, ok := times(text, unit)
		switch {
		case ok && len(units) > 1 && zero.isNearSerialDate(d):
			return 0, c.Wrong(quoted(c.Text),
				"a date such as 2026-01-05 10:00:00, and no serial date: format the column as dates; for seconds, add (s) to its heading")
		case ok && (i == 0 || zero.Known):
			return since(d, zero), nil
		case ok && d > clocked:
			return 0, c.unanchored("a Unix time", time.Unix(0, int64(d)).UTC())
		}
	}
	return 0, c.Wrong(quoted(c.Text), want)
}

// isNearSerialDate reports whether a number of seconds would be a date around the start, if it counted days as spreadsheets do.
func (z Zero) isNearSerialDate(d time.Duration) bool {
	const day = 24 * 60 * 60
	const unixEpoch = 25_569 // as a serial date
	if !z.Known || z.At.Unix() == 0 {
		return false
	}
	daysAfterStart := d.Seconds() - unixEpoch - float64(z.At.Unix())/day
	return -366 < daysAfterStart && daysAfterStart < 10*366
}

// unanchored returns the error for an absolute time when the start of the run is unknown.
func (c Cell) unanchored(what string, at time.Time) *Problem {
	return c.Wrong(quoted(c.Text)+", "+what, "the moment at which the run starts, such as zero: "+at.Truncate(time.Minute).Format("2006-01-02 15:04:05"))
}

// clocked is the earliest Unix time expected in a log, around the year 2000.
const clocked = 30 * 365 * 24 * time.Hour

// since converts d from Unix nanoseconds to the time since the start of the run. It returns d unchanged if that
// start, zero, is unknown, or if d is too small to be a Unix time around then.
func since(d time.Duration, zero Zero) time.Duration {
	if !zero.Known || d < time.Duration(zero.At.UnixNano()/2) {
		return d
	}
	return d - time.Duration(zero.At.UnixNano())
}
