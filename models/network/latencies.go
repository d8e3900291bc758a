package network

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/sheet"
	"lightcone/internal/text/mismatch"
	"lightcone/internal/text/spell"
)

// withinRegion is the default round-trip time between two nodes in the same region.
const withinRegion = 500 * time.Microsecond

// ReadLatencies reads measured round-trip times between places, in any format that package sheet reads. The table is
// either square, as for [ReadMatrix], or a list of pairs:
//
//	from,to,ms
//	paris,tokyo,223
//	tokyo,paris,231       # measured from the other end; the same if omitted
//
// Times are in milliseconds unless they have a unit, and must be positive and at most an hour. A round trip within a
// place defaults to 0.5 ms if it is missing or 0. If used lists some places, the others need no times. The error joins
// a *sheet.Problem for each invalid row, up to twenty.
func ReadLatencies(text string, used ...string) (*Matrix, error) {
	from := sheet.Column{Name: "from", Also: []string{"source", "src", "origin", "from region", "source region", "a"}}
	to := sheet.Column{Name: "to", Also: []string{"target", "destination", "dst", "dest", "to region", "target region", "destination region", "b"}}
	pairs, err := sheet.Read(text, from, to, sheet.Column{Name: "ms", Also: []string{"rtt", "latency", "time", "ping", "round trip", "round-trip time",
		"avg", "mean", "average", "median", "p50", "avg rtt", "rtt avg", "mean rtt", "rtt mean", "median rtt", "avg latency",
		"latency avg", "mean latency", "latency mean", "median latency"}})
	if err == nil {
		return pairsMatrix(pairs, used)
	}
	from.Also, to.Also = from.Also[:len(from.Also)-1], to.Also[:len(to.Also)-1] // places may be called a and b
	if t, untimed := sheet.Read(text, from, to); untimed == nil {
		head := t.Header.Cells[len(t.Header.Cells)-1]
		return nil, fmt.Errorf("network: latencies: %w", head.Wrong(strconv.Quote(spell.Clip(head.Text, maxShown)), "a column of round-trip times: ms, rtt or latency"))
	}
	square, other := sheet.Read(text, sheet.Column{Name: "region", Also: []string{"", "from", "place", "ms", "rtt", "latency", "city", "site", "zone", "location",
		"from/to", `from\to`, "from / to", `from \ to`, "to/from", `to\from`}})
	var p *sheet.Problem
	if other != nil || len(square.Header.Cells) < 2 || errors.As(err, &p) && len(square.Rows) == 0 {
		return nil, fmt.Errorf("network: latencies: %w", err)
	}
	return squareMatrix(text, square, used)
}

// latencies collects the round trips of a table.
type latencies struct {
	used    []string
	regions []string
	rtt     map[[2]string]time.Duration
	errs    []error

	// The heading of the times, or the corner of a square table, may give the unit of plain numbers.
	unit        time.Duration
	unknownUnit *sheet.Problem

	misnamed map[string]string // see Matrix.MisnamedRow
}

func (l *latencies) bad(p *sheet.Problem) {
	if len(l.errs) < maxMatrixErrors {
		l.errs = append(l.errs, p)
	}
}

// name returns the region name in a cell. If it differs only in letter case from a region that is in use, name returns
// that region's spelling.
func (l *latencies) name(c sheet.Cell) string {
	if !slices.Contains(l.used, c.Text) {
		if i := slices.IndexFunc(l.used, func(u string) bool { return strings.EqualFold(u, c.Text) }); i >= 0 {
			c.Text = l.used[i]
		}
	}
	if c.Text == "" {
		l.bad(c.Wrong("nothing", "the name of a place"))
	}
	if !slices.Contains(l.regions, c.Text) {
		if len(l.regions) == maxRegions {
			l.bad(c.Wrong(fmt.Sprintf("more than %d places", maxRegions), "at most that many"))
			return c.Text
		}
		l.regions = append(l.regions, c.Text)
	}
	return c.Text
}

// time parses a round-trip time, in milliseconds unless the cell or heading has a unit.
func (l *latencies) time(t *sheet.Table, row sheet.Row, column int, within bool) time.Duration {
	c := row.Cells[column]
	unit := cmp.Or(l.unit, time.Millisecond)
	text, p := t.Plain(c)
	if x, err := strconv.ParseFloat(text, 64); p == nil && err == nil && x == 0 && within {
		return 0 // treated as missing
	}
	if p != nil {
		l.bad(p)
		return 0
	}
	d, ok := sheet.ParseDuration(text)
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		if l.unknownUnit != nil {
			l.errs = []error{l.unknownUnit}
			return 0
		}
		if unit == time.Minute {
			l.bad(c.Wrong(c.Text+" under a heading with min, which may mean minutes or minimum", "a heading with ms or s, such as rtt_ms"))
			return 0
		}
		d, ok = 0, x > 0 && x <= float64(longestRTT)/float64(unit)
		if ok {
			d = time.Duration(float64(x*float64(unit)) + 0.5)
		}
	}
	if !ok || d <= 0 || d > longestRTT {
		l.bad(c.Wrong(strconv.Quote(spell.Clip(c.Text, maxShown)), "milliseconds, above 0 and at most an hour"))
		return 0
	}
	return d
}

func (l *latencies) add(a, b string, d time.Duration, c sheet.Cell) {
	if old, twice := l.rtt[[2]string{a, b}]; twice && old != d {
		l.bad(c.Wrong(fmt.Sprintf("a second time from %s to %s", a, b), fmt.Sprintf("only one; an earlier row has %v", old)))
	}
	l.rtt[[2]string{a, b}] = d
}

// matrix fills in reverse directions and defaults, and reports pairs that have no time.
func (l *latencies) matrix(used []string) (*Matrix, error) {
	if len(l.errs) > 0 {
		return nil, errors.Join(l.errs...)
	}
	m := &Matrix{regions: l.regions, misnamed: l.misnamed}
	for _, a := range l.regions {
		for _, b := range l.regions {
			d := cmp.Or(l.rtt[[2]string{a, b}], l.rtt[[2]string{b, a}])
			if d == 0 && a == b {
				d = withinRegion
				m.assumed = append(m.assumed, a)
			}
			if d == 0 && l.leave(a, b, used) {
				return l.matrix(used)
			}
			if d == 0 {
				return nil, fmt.Errorf("network: latencies: %w", mismatch.Got("the table has no time between %s and %s", a, b).Want("one for each pair of places"))
			}
			m.rtt = append(m.rtt, d)
		}
	}
	if len(m.regions) == 0 {
		return nil, fmt.Errorf("network: latencies: %w", mismatch.Got("the table has no rows").Want("a time for each pair of places"))
	}
	return m, nil
}

// leave drops region a or b from the matrix if it is not in used, and reports whether it did.
func (l *latencies) leave(a, b string, used []string) bool {
	for _, place := range []string{a, b} {
		if len(used) > 0 && !slices.Contains(used, place) {
			l.regions = slices.DeleteFunc(l.regions, func(r string) bool { return r == place })
			return true
		}
	}
	return false
}

func pairsMatrix(t *sheet.Table, used []string) (*Matrix, error) {
	l := latencies{used: used, rtt: map[[2]string]time.Duration{}, unit: t.Unit(2), unknownUnit: t.UnknownUnit(2)}
	for _, r := range t.Rows {
		if r.Wrong != nil {
			l.bad(r.Wrong)
			continue
		}
		a, b := l.name(r.Cells[0]), l.name(r.Cells[1])
		l.add(a, b, l.time(t, r, 2, a == b), r.Cells[2])
	}
	return l.matrix(used)
}

// squareMatrix reads a latency table with a row and a column for each region. Empty cells are filled in from the
// others.
func squareMatrix(text string, t *sheet.Table, used []string) (*Matrix, error) {
	var columns []sheet.Column
	var header []sheet.Cell
	for _, column := range t.Unread {
		header = append(header, column[0])
	}
	// The names of the rows need not be in the first column.
	corner := t.Header.Cells[max(0, slices.IndexFunc(t.Header.Cells, func(c sheet.Cell) bool { return c.Text != "" && !slices.Contains(header, c) }))]
	for _, c := range header {
		columns = append(columns, sheet.Column{Name: c.Text})
	}
	all, err := sheet.Read(text, append([]sheet.Column{{Name: corner.Text}}, columns...)...)
	if err != nil {
		return nil, fmt.Errorf("network: latencies: %w", err)
	}
	l := latencies{used: used, rtt: map[[2]string]time.Duration{}}
	if name := strings.ToLower(corner.Text); strings.HasPrefix(name, "rtt") || strings.HasPrefix(name, "latency") { // and not "Region (US)"
		l.unit = t.Unit(0)
		l.unknownUnit = t.UnknownUnit(0)
	}
	names := l.columns(header, all)
	var rows []string
	for _, r := range all.Rows {
		if r.Wrong != nil {
			l.bad(r.Wrong)
			continue
		}
		a := l.name(r.Cells[0])
		rows = append(rows, a)
		for i, c := range r.Cells[1:] {
			if b := names[i]; b != "" && c.Text != "" && c.Text != "-" {
				l.add(a, b, l.time(all, r, i+1, a == b), c)
			}
		}
	}
	l.misnamed = map[string]string{}
	for i, row := range rows[:min(len(rows), len(names))] {
		isIgnored := !slices.Contains(names, row) && !slices.Contains(used, row)
		if isIgnored && !slices.Contains(rows, names[i]) {
			l.misnamed[names[i]] = row
		}
	}
	return l.matrix(used)
}

// columns returns the region of each column in a square latency table, or "" for a column that matches neither a row
// nor a region in use.
func (l *latencies) columns(header []sheet.Cell, t *sheet.Table) []string {
	names, known := make([]string, len(header)), map[string]bool{}
	for _, r := range t.Rows {
		known[strings.ToLower(r.Cells[0].Text)] = true
	}
	for _, u := range l.used {
		known[strings.ToLower(u)] = true
	}
	for i, c := range header {
		if len(l.used) == 0 || known[strings.ToLower(c.Text)] {
			names[i] = l.name(c)
		}
	}
	return names
}
