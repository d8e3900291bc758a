package workload

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/sheet"
)

// Reading says how a table should be read.
type Reading struct {
	Curve bool // as a load curve, with [ReadCurve], and not as a request log, with [ReadRequests]
	// Values is the heading of the column "value" if a table has numbers there, and no other column shows what they
	// mean. They could be rates or the values of requests, so the user should be told which reading applies.
	Values string
}

// Classify tells a load curve from a request log. A curve has no operations, keys or clients, and has a column whose
// heading names a rate or a count. zero is as in [ReadRequests].
//
// A table of times and numbers under the heading "value" is a request log whenever it can be one. It is a curve if the
// numbers have the unit of a rate, or if it looks like an exported time series and its times are not valid in a log.
func Classify(text string, zero Zero) Reading {
	const sample = 1 << 16
	if len(text) > sample {
		text = text[:strings.LastIndexAny(text[:sample], "\r\n")+1]
	}
	t, err := sheet.Read(text, append([]sheet.Column{curveTime}, requestColumns[1:]...)...)
	if err != nil || isLog(t) {
		return Reading{}
	}
	if slices.ContainsFunc(t.Unread, isRateColumn) {
		return Reading{Curve: true}
	}
	values := valueColumn(t)
	if len(values) < 2 || !holdsRates(values) {
		return Reading{}
	}
	times, _ := readTimes(t)
	series := values[0].Text == "Value" || mostlyEven(times.at) // Grafana writes Value
	hasUnit := func(c sheet.Cell) bool {
		plain, ambiguous := t.Plain(c)
		if ambiguous != nil {
			plain = c.Text // ReadCurve reports it
		}
		number, _, unit := splitRate(plain)
		return number != "" && unitOfCell(unit) > 0
	}
	return Reading{Curve: slices.ContainsFunc(values[1:], hasUnit) || series && !hasLogTimes(text, zero), Values: values[0].Text}
}

// valueColumn returns the heading and the cells of the column "value", or nil if the table has no such column.
func valueColumn(t *sheet.Table) (column []sheet.Cell) {
	const value = 3 // in requestColumns
	for _, name := range append([]string{requestColumns[value].Name}, requestColumns[value].Also...) {
		if i := slices.IndexFunc(t.Header.Cells, func(c sheet.Cell) bool { return strings.EqualFold(c.Text, name) }); i >= 0 {
			column = append(column, t.Header.Cells[i])
			for _, row := range t.Rows {
				column = append(column, row.Cells[value])
			}
			break
		}
	}
	return column
}

// hasLogTimes reports whether a table has a time that a request log accepts. A log has no times of day, and has dates
// and Unix times only if zero is known.
func hasLogTimes(text string, zero sheet.Zero) bool {
	t, err := sheet.Read(text, requestColumns...)
	return err == nil && slices.ContainsFunc(t.Rows, func(row sheet.Row) bool {
		if row.Wrong != nil {
			return false
		}
		at, wrong := t.When(row, 0, zero)
		return wrong == nil && (zero.Known || at <= 10*year)
	})
}

// mostlyEven reports whether there are at least three times, and most of the gaps between them are equal.
func mostlyEven(times []time.Duration) bool {
	gaps, most := map[time.Duration]int{}, 0
	for i := 1; i < len(times); i++ {
		if gap := times[i] - times[i-1]; gap != 0 {
			gaps[gap]++
			most = max(most, gaps[gap])
		}
	}
	return most >= 2 && 2*most >= len(times)
}
