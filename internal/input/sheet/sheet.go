package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/notation"
	"lightcone/internal/text/spell"
)

// Column describes a column to read from a table.
type Column struct {
	Name string
	// Also lists other names for the column, in order of preference. Names match in any letter case, and a heading may
	// add a unit, as in "RTT (ms)" or rtt_ms. An empty name matches a first column with an empty heading.
	Also     []string
	Optional bool // the column may be missing
}

// Table is a table whose cells are still text.
type Table struct {
	Rows   []Row
	Header Row // as written in the text
	// Unread holds the table's other columns, each as its heading followed by its first few cells.
	Unread [][]Cell
	comma  rune
	places []int           // each column's index in the header, or -1
	units  []time.Duration // each column's unit from its heading, 0 or unknownUnit
	wrong  int             // the number of invalid rows

	notations []notation.Column // by column
	notation  notation.Column   // of all columns together
}

// Limits on memory use: the fields per row, and the invalid rows that are kept.
const (
	maxFields = 1 << 14
	maxWrong  = 1000
)

// Row is a row of a table. After [Read], it has one cell for each [Column], in the same order.
type Row struct {
	Line  int // the line number, from 1
	Cells []Cell
	Wrong *Problem // set if the row and the header differ in their number of fields, so that cells may be misaligned
}

// Cell is a field without its surrounding white space and quotes.
type Cell struct {
	Text         string
	Line, Column int // where it starts, from 1, with Column in bytes; for a missing cell, the end of its row
}

// Problem describes an error in a table: its position, the text found and the text expected.
type Problem struct {
	Line, Column int
	Got, Want    string
	NoHeader     bool // no row names the columns that the table needs
}

func (p *Problem) Error() string {
	return fmt.Sprintf("line %d, column %d: got %s, want %s", p.Line, p.Column, p.Got, p.Want)
}

// Wrong returns a [Problem] at the cell's position.
func (c Cell) Wrong(got, want string) *Problem {
	return &Problem{Line: c.Line, Column: c.Column, Got: got, Want: want}
}

// lookedAt is the number of rows at the top of a table in which to look for the header.
const lookedAt = 20

// Read reads a table whose header names the given columns. Any error is a *[Problem].
func Read(text string, columns ...Column) (*Table, error) {
	rows, comments, err := split(text)
	if err != nil {
		return nil, err
	}
	for _, comma := range separators(rows) {
		if at, places, units := header(rows, comma, columns); at >= 0 {
			t := &Table{comma: comma, Header: rows[at].cells(comma), places: places, units: units, Rows: make([]Row, 0, len(rows)-at-1)}
			t.noteUnread(rows[at+1:], places)
			for _, r := range rows[at+1:] {
				t.add(r.cells(comma), places)
			}
			if p := t.hiddenRow(comments); p != nil {
				return nil, p
			}
			t.survey()
			return t, nil
		}
	}
	want := "a header with the columns " + names(columns)
	if len(rows) == 0 {
		return nil, &Problem{Line: strings.Count(text, "\n") + 1, Column: 1, Got: "the end", Want: want, NoHeader: true}
	}
	first := rows[0].cells(separators(rows)[0])
	problem := first.Cells[0].Wrong(quoted(rows[0].text), want)
	problem.NoHeader = true
	return nil, problem
}

// hiddenRow returns a problem if one of some comments may be a row that starts with a ticket such as #101. A comment that
// would begin with a column that is read is a row that the user has switched off.
func (t *Table) hiddenRow(comments []line) *Problem {
	for _, comment := range comments {
		r := comment.cells(t.comma)
		if r.Line > t.Header.Line && !slices.Contains(t.places, 0) && fits(r, t.named()) {
			return r.Cells[0].Wrong(quoted(r.Cells[0].Text)+", which may start a row or a comment", "it in double quotes for a row, or a space after # for a comment")
		}
	}
	return nil
}

// noteUnread fills in Unread, given the indexes of the columns that are read.
func (t *Table) noteUnread(rows []line, places []int) {
	var sample []Row
	for _, r := range rows[:min(len(rows), lookedAt)] {
		sample = append(sample, r.cells(t.comma))
	}
	for i, heading := range t.Header.Cells {
		if heading.Text == "" || slices.Contains(places, i) {
			continue
		}
		column := []Cell{heading}
		for _, r := range sample {
			if i < len(r.Cells) && r.Cells[i].Text != "" {
				column = append(column, r.Cells[i])
			}
		}
		t.Unread = append(t.Unread, column)
	}
}

func names(columns []Column) string {
	var list []string
	for _, c := range columns {
		if !c.Optional {
			list = append(list, strings.Join(append([]string{c.Name}, c.Also[:min(len(c.Also), 2)]...), " or "))
		}
	}
	return strings.Join(list, ", ")
}

// add appends a row, unless it is empty, with its cells in column order.
func (t *Table) add(r Row, places []int) {
	if !slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Text != "" }) {
		return
	}
	end := r.Cells[len(r.Cells)-1]
	row := Row{Line: r.Line}
	if want := t.named(); !fits(r, want) {
		t.wrong++
		if t.wrong > maxWrong {
			return
		}
		row.Wrong = r.Cells[0].Wrong(fmt.Sprintf("%d fields", len(r.Cells)), fmt.Sprintf("%d, as in the header", want))
	}
	row.Cells = make([]Cell, 0, len(places))
	for _, place := range places {
		c := Cell{Line: end.Line, Column: end.Column + len(end.Text)}
		if place >= 0 && place < len(r.Cells) {
			c = r.Cells[place]
		}
		row.Cells = append(row.Cells, c)
	}
	t.Rows = append(t.Rows, row)
}

// fits reports whether a row matches the header: it has no missing fields and no extra nonempty ones. Extra fields
// often come from a decimal comma that was taken for a separator.
func fits(r Row, named int) bool {
	filled := len(r.Cells)
	for filled > 0 && r.Cells[filled-1].Text == "" {
		filled--
	}
	return filled <= named && len(r.Cells) >= named
}

// named returns the number of columns in the header, ignoring trailing empty ones.
func (t *Table) named() int {
	n := len(t.Header.Cells)
	for n > 0 && t.Header.Cells[n-1].Text == "" {
		n--
	}
	return n
}

// header returns the index of the first row that names all required columns, or -1, and the position and unit of each
// column.
func header(rows []line, comma rune, columns []Column) (at int, places []int, units []time.Duration) {
	for i, r := range rows[:min(len(rows), lookedAt)] {
		cells := r.cells(comma).Cells
		places, units = places[:0], units[:0]
		missing := false
		for _, c := range columns {
			place, unit := c.among(cells)
			places, units = append(places, place), append(units, unit)
			missing = missing || place < 0 && !c.Optional
		}
		if !missing {
			return i, places, units
		}
	}
	return -1, nil, nil
}

// among returns the index of the heading that matches the column, or -1, and the heading's unit.
func (c Column) among(headings []Cell) (place int, unit time.Duration) {
	names := append([]string{c.Name}, c.Also...)
	for _, name := range names {
		unclear := -1
		for i, heading := range headings {
			if name == "" && (i > 0 || !slices.ContainsFunc(headings, func(c Cell) bool { return c.Text != "" })) {
				break
			}
			switch unit, ok := called(heading.Text, name); {
			case !ok, unit == time.Minute && isMinimum(headings, name):
			case unit != unknownUnit:
				return i, unit
			case unclear < 0:
				unclear = i
			}
		}
		if unclear >= 0 {
			return unclear, unknownUnit
		}
	}
	return -1, 0
}

// called reports whether a heading matches a name, ignoring case and an optional time unit, as in "time (ms)" or
// time_ms.
func called(heading, name string) (unit time.Duration, ok bool) {
	if strings.EqualFold(heading, name) {
		return 0, true
	}
	base, rest := heading, ""
	if i := strings.IndexAny(heading, "(["); i >= 0 {
		base, rest = strings.TrimSpace(heading[:i]), strings.TrimSpace(strings.Trim(heading[i:], "()[]"))
	} else if i := strings.LastIndexAny(heading, "_ "); i > 0 {
		if _, _, known := amount.Unit(heading[i+1:]); known {
			base, rest = strings.TrimRight(heading[:i], "_ "), heading[i+1:]
		}
	}
	return unitIn(rest), strings.EqualFold(strings.ReplaceAll(base, "_", " "), strings.ReplaceAll(name, "_", " "))
}

// unknownUnit stands for words in a heading's brackets that may be a unit, but are none that is known.
const unknownUnit time.Duration = -1

// harmless lists the words in brackets that are known to be no unit.
var harmless = strings.Fields("in since start utc gmt local unix epoch time timestamp rtt round-trip avg mean average median p50")

// unitIn returns the unit that the words after a column's name give, as in "ms" or "in hours". It is 0 if they give none.
func unitIn(remark string) (unit time.Duration) {
	isUnknown := false
	for _, word := range strings.FieldsFunc(remark, func(r rune) bool { return strings.ContainsRune(" .,", r) }) {
		_, length, isUnit := amount.Unit(word)
		isMultiple := strings.Trim(word, "0123456789x×") == "" || word == "of" // as in "100 ms" and "tenths of s"
		switch {
		case isUnit && unit != 0, isMultiple:
			return unknownUnit
		case isUnit:
			unit = length
		case !slices.Contains(harmless, strings.ToLower(word)):
			isUnknown = true
		}
	}
	if isUnknown && unit == 0 {
		return unknownUnit
	}
	return unit
}

// isMinimum reports whether the "min" in a heading that matches a name is a statistic, as in rtt_min beside rtt_max.
func isMinimum(headings []Cell, name string) bool {
	return slices.ContainsFunc(headings, func(c Cell) bool {
		rest, hasName := strings.CutPrefix(strings.ToLower(c.Text), strings.ToLower(name))
		return hasName && slices.Contains([]string{"max", "avg", "mean"}, strings.Trim(rest, " _()[]"))
	})
}

// Unit returns the time unit in a column's heading, such as a millisecond for "latency (ms)", or 0 if there is none.
func (t *Table) Unit(column int) time.Duration { return max(0, t.units[column]) }

// UnknownUnit returns a problem if the brackets in a column's heading hold something other than a unit of time. A plain
// number in that column is then no time.
func (t *Table) UnknownUnit(column int) *Problem {
	if t.units[column] != unknownUnit {
		return nil
	}
	heading := t.Header.Cells[t.places[column]]
	return heading.Wrong(quoted(heading.Text), "a unit of time in the brackets, one of "+amount.Units)
}

// separators returns the candidate field separators: the one that a sep= line declares, or else all of them, most
// frequent first.
func separators(rows []line) []rune {
	list := []rune{',', ';', '\t'}
	if len(rows) == 0 {
		return list
	}
	if rows[0].separator != 0 {
		return []rune{rows[0].separator}
	}
	count := func(sep rune) int {
		n := 0
		for _, r := range rows[:min(len(rows), lookedAt)] {
			n += strings.Count(r.text, string(sep))
		}
		return n
	}
	slices.SortStableFunc(list, func(a, b rune) int { return cmp.Compare(count(b), count(a)) })
	return list
}

// quoted quotes a piece of text for an error message.
func quoted(s string) string {
	const limit = 60
	return fmt.Sprintf("%q", spell.Clip(s, limit))
}
