package check

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// untimed stands for a missing time, which some recorders write as -1.
const untimed = sim.Time(math.MinInt64)

// latest is the largest accepted time. It leaves room to place events after it.
const latest = 1 << 62

// timetable parses the times in a history file and converts them to nanoseconds since the start of the history.
type timetable struct {
	unit [columns]int64 // unit from each column's name; the default is ns, or seconds if some times are fractional
	zero sim.Time
	// lasting is set if operations have durations instead of return times, and bare is set if their start times have no
	// unit.
	lasting, bare bool
}

// newTimetable scans the entries to determine the unit and origin of their times.
func newTimetable(rowTable *rowTable) timetable {
	t := timetable{unit: rowTable.unit}
	first := sim.Never
	broken := rowTable.any(func(r *row) bool { return fraction(r.cells[colTime]) || fraction(r.cells[colEnd]) })
	t.lasting = !rowTable.any(func(r *row) bool { return r.has[colEnd] }) &&
		rowTable.any(func(r *row) bool { return r.cells[colLasted].Any != nil && r.cells[colTime].Any != nil })
	t.bare = t.unit[colTime] == 0 && !broken
	if one := max(t.unit[colTime], t.unit[colEnd]); t.unit[colTime] == 0 || t.unit[colEnd] == 0 { // a unit on one column applies to both
		t.unit[colTime], t.unit[colEnd] = one, one
	}
	for _, c := range [...]column{colTime, colEnd} {
		if t.unit[c] == 0 && broken {
			t.unit[c] = unitOfFractions(rowTable)
		}
		t.unit[c] = max(t.unit[c], 1)
	}
	for r := range rowTable.all() {
		if at, err := t.of(r, colTime); err == nil && at != untimed {
			first = min(first, at)
		}
	}
	if first < 0 || first > sim.Time(365*24*time.Hour) && first != sim.Never { // absolute times, such as Unix time
		t.zero = first
	}
	return t
}

// unitOfFractions returns the unit of times that have fractions but no unit. They are seconds, unless they are too large for that,
// as Unix time in milliseconds is.
func unitOfFractions(t *rowTable) int64 {
	unit := int64(time.Second)
	for r := range t.all() {
		at, err := strconv.ParseFloat(r.cells[colTime].Text(), 64)
		for err == nil && !math.IsInf(at, 0) && unit > 1 && at > float64(latest/unit) {
			unit /= 1000
		}
	}
	return unit
}

// fraction reports whether v is a number with a decimal point or an exponent.
func fraction(v edn.Value) bool {
	if _, whole := v.Any.(int64); whole || v.Any == nil {
		return false
	}
	_, err := strconv.ParseFloat(v.Text(), 64)
	return err == nil && strings.ContainsAny(v.Text(), ".eE")
}

// of returns the time in a cell, or untimed if it has none.
func (t *timetable) of(r *row, c column) (sim.Time, error) {
	switch x := r.cells[c].Any.(type) {
	case nil:
		return untimed, nil
	case int64:
		return t.since(x, t.unit[c]), nil
	}
	text := strings.TrimSpace(r.cells[c].Text())
	if isNoTime(r.cells[c]) {
		return untimed, nil
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return t.since(n, t.unit[c]), nil
	}
	if r.table && rounded(text) {
		return untimed, fmt.Errorf("the %s is %.40q, which a spreadsheet has rounded, want all of its digits: format the column as a number", columnNames[c][0], text)
	}
	if ns, err := decimal(text, t.unit[c]); err == nil {
		return t.since(ns, 1), nil
	}
	if d, err := time.ParseDuration(strings.ReplaceAll(text, " ", "")); err == nil {
		return t.since(int64(d), 1), nil
	}
	for _, layout := range [...]string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006/01/02 15:04:05", "2006-01-02 15:04:05Z07:00"} {
		if d, err := time.Parse(layout, text); err == nil {
			return t.since(d.UnixNano(), 1), nil
		}
	}
	return untimed, fmt.Errorf("the %s is %.40q, want a number, a duration such as 15ms or a date such as 2026-01-05 10:00:00", columnNames[c][0], text)
}

// rounded reports whether a number in scientific notation has lost integer digits, as in 1.76761E+12.
func rounded(text string) bool {
	digits, exponent, ok := strings.Cut(text, "E+")
	_, part, _ := strings.Cut(digits, ".")
	n, err := strconv.Atoi(exponent)
	return ok && (err != nil || n > len(part))
}

// since converts n units to ns since the start. It returns untimed for -1 and for values out of range.
func (t *timetable) since(n, unit int64) sim.Time {
	if n == -1 || n < -latest/2/unit || n > latest/unit {
		return untimed
	}
	return sim.Time(n*unit) - t.zero
}

// decimal converts a fractional number of units to ns, exactly even where a float64 would lose precision.
func decimal(text string, unit int64) (int64, error) {
	whole, part, _ := strings.Cut(text, ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil || strings.ContainsAny(part, "eE") || n < 0 {
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(f) {
			return 0, errors.New("no number")
		}
		if ns := float64(f * float64(unit)); f != -1 && math.Abs(ns) <= latest {
			return int64(ns), nil
		}
		return -1, nil
	}
	if n > latest/unit {
		return -1, nil
	}
	ns := n * unit
	for _, d := range part {
		if d < '0' || d > '9' {
			return 0, errors.New("no number")
		}
		unit /= 10
		ns += int64(d-'0') * unit
	}
	return ns, nil
}

// after returns the return time of an operation that has a duration. Both the start and the duration need a unit,
// because one is often in seconds and the other in milliseconds.
func (t *timetable) after(begin sim.Time, r *row) (sim.Time, error) {
	v := r.cells[colLasted]
	text := strings.TrimSpace(v.Text())
	if isNoTime(v) {
		return untimed, nil
	}
	if _, err := strconv.ParseInt(strings.TrimSpace(r.cells[colTime].Text()), 10, 64); err == nil && t.bare {
		return untimed, fmt.Errorf("it took %.40q from %.40q on, a number without a unit, want a unit in the column's header: time (ms)", text, r.cells[colTime].Text())
	}
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	if _, number := strconv.ParseFloat(text, 64); number == nil {
		if t.unit[colLasted] == 0 {
			return untimed, fmt.Errorf("it took %.40q, a number without a unit, want a unit in the column's header: latency (ms)", text)
		}
		var ns int64
		ns, err = decimal(text, t.unit[colLasted])
		d = time.Duration(ns)
	}
	if err != nil || d < 0 || d > latest/2 {
		return untimed, fmt.Errorf("it took %.40q, want a duration such as 15ms", text)
	}
	return begin + sim.Time(d), nil
}
