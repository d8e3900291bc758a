package notation

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// orders is a set of orders in which a date may give day, month and year.
type orders uint8

const (
	dayFirst orders = 1 << iota
	monthFirst
	yearFirst
	allOrders = dayFirst | monthFirst | yearFirst
)

// date is a cell that starts with three numbers and has no four-digit year in front, such as 1/13/26 9:30 PM.
type date struct {
	numbers [3]string
	dotted  bool
	clock   string // the rest of the cell
}

func splitDate(cell string) (d date, ok bool) {
	n := leadingDigits(cell)
	if n == 0 || n > 2 || n == len(cell) || !strings.Contains("/.-", cell[n:n+1]) {
		return d, false
	}
	separator := cell[n : n+1]
	d.dotted = separator == "."
	d.numbers[0] = cell[:n]
	second, rest, found := strings.Cut(cell[n+1:], separator)
	if !found || second == "" || len(second) > 2 || leadingDigits(second) < len(second) {
		return d, false
	}
	d.numbers[1] = second
	n = leadingDigits(rest)
	d.numbers[2] = rest[:n]
	d.clock = rest[n:]
	return d, (n == 2 || n == 4) && (d.clock == "" || strings.Contains(" ,T", d.clock[:1]))
}

// in returns the day that the date means in one order. It reports false if there is no such day.
func (d date) in(order orders) (time.Time, bool) {
	day := d.numbers[0]
	month := d.numbers[1]
	year := d.numbers[2]
	switch order {
	case monthFirst:
		day, month = month, day
	case yearFirst:
		day, year = year, day
	}
	if d.dotted && order != dayFirst || len(year) < 2 || len(day) > 2 {
		return time.Time{}, false
	}
	y, _ := strconv.Atoi(year)
	m, _ := strconv.Atoi(month)
	n, _ := strconv.Atoi(day)
	if len(year) == 2 {
		y = 1969 + (y+100-69)%100 // from 1969 to 2068, as in package time
	}
	at := time.Date(y, time.Month(m), n, 0, 0, 0, 0, time.UTC)
	return at, int(at.Month()) == m && at.Day() == n
}

// readings returns the different days that the date can mean in the given orders, and the orders in which it is valid.
func (d date) readings(allowed orders) (days []time.Time, valid orders) {
	for order := dayFirst; order <= yearFirst; order <<= 1 {
		at, ok := d.in(order)
		if !ok || allowed&order == 0 {
			continue
		}
		valid |= order
		if len(days) == 0 || !days[0].Equal(at) {
			days = append(days, at)
		}
	}
	return days, valid
}

func (c *Column) addDate(d date) {
	if d.dotted {
		c.dotted = true
		return
	}
	if _, valid := d.readings(allOrders); valid != 0 { // an impossible date says nothing about the others
		c.excluded |= allOrders &^ valid
	}
}

const wantDate = "a date such as 2026-01-31 10:00:00"

// Date parses a date with an optional time of day, in UTC unless it has a zone. It reports false, without a problem, if
// the cell does not look like a date.
func (s Style) Date(cell string) (time.Time, bool, *Problem) {
	cell = strings.TrimSpace(cell)
	d, ok := splitDate(cell)
	if !ok {
		at, ok := parseSpelledOut(cell)
		return at, ok, nil
	}
	bad := func(why string) (time.Time, bool, *Problem) {
		return time.Time{}, false, &Problem{fmt.Sprintf("%.60q, %s", cell, why), wantDate}
	}
	days, _ := d.readings(allOrders)
	if len(days) == 0 {
		return bad("a day that does not exist")
	}
	if !d.dotted {
		days, _ = d.readings(allOrders &^ s.Column.excluded)
	}
	if len(days) > 1 && s.Table.excluded != allOrders {
		days, _ = d.readings(allOrders &^ s.Table.excluded)
	}
	switch {
	case len(days) == 0:
		return bad("in a column whose dates disagree on the order of day and month")
	case len(days) > 1 && len(d.numbers[2]) == 2:
		return bad("which could be " + days[0].Format(time.DateOnly) + " or " + days[1].Format(time.DateOnly))
	case len(days) > 1:
		return bad("in which day and month are ambiguous")
	}
	at, ok := parseSpelledOut(days[0].Format(time.DateOnly) + d.clock)
	if !ok {
		return bad("whose time of day is not valid")
	}
	return at, true, nil
}

// The layouts of dates in which the position or the spelling shows what is the month. All accept fractional seconds.
var (
	dayLayouts = []string{"2006-1-2", "2006/1/2", "2006.1.2", "Jan 2 2006", "2 Jan 2006", "2-Jan-2006", "2-Jan-06",
		"January 2 2006", "2 January 2006"}
	clockLayouts = []string{"T15:4:5Z07:00", " 15:4:5", "T15:4:5", " 15:4:5Z07:00", " 15:4", "T15:4", "", " 15:4:5 -0700",
		" 3:4:5 PM", " 3:4 PM", " 15:4:5 MST"}
)

const apacheLayout = "02/Jan/2006:15:04:05 -0700"

// punctuation removes the commas that separate the parts of a date, and replaces the spaces that locales put before PM.
var punctuation = strings.NewReplacer(", ", " ", "\u202f", " ", "\u00a0", " ")

func parseSpelledOut(cell string) (time.Time, bool) {
	if len(cell) < len("2-Jan-06") || strings.Count(cell, ".") < 2 && !strings.ContainsAny(cell, "-/: ") {
		return time.Time{}, false // clearly a number or a duration
	}
	cell = punctuation.Replace(strings.ToUpper(cell))
	for _, day := range dayLayouts {
		if !startsWith(cell, day) {
			continue
		}
		for _, clock := range clockLayouts {
			if at, err := time.Parse(day+clock, cell); err == nil {
				return at.UTC(), true
			}
		}
	}
	at, err := time.Parse(apacheLayout, cell)
	return at.UTC(), err == nil
}

// startsWith reports whether a cell starts with a day in the given layout. It spares a large table most failed attempts.
func startsWith(cell, layout string) bool {
	_, err := time.Parse(layout, cell)
	failure, ok := err.(*time.ParseError)
	return err == nil || ok && failure.LayoutElem == "" // only text is left over
}
