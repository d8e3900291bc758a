package check

import (
	"fmt"
	"iter"
	"math/bits"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/notation"
)

// timeCell is a cell of a table that holds a time or a duration.
type timeCell struct {
	line   int
	column column
	text   string
	place  *any // in rowTable.cells
}

func (t *rowTable) timeCells() iter.Seq[timeCell] {
	return func(yield func(timeCell) bool) {
		for _, p := range t.rows {
			for _, c := range [...]column{colTime, colEnd, colLasted} {
				if p.full&(1<<c) == 0 {
					continue
				}
				place := &t.cells[p.at+bits.OnesCount16(p.full&(1<<c-1))]
				text, ok := (*place).(string)
				if ok && !yield(timeCell{int(p.line), c, strings.TrimSpace(text), place}) {
					return
				}
			}
		}
	}
}

// normalizeTimes rewrites the times of a table with a decimal point, without thousands separators, and with ISO dates.
// It reports those that have two readings.
func (t *rowTable) normalizeTimes(separator rune) {
	if t.timesAreIntegers() { // as in most large histories
		return
	}
	// Invocations and responses are on one clock, so they count as one column.
	var times, durations, all notation.Column
	columnOf := func(c timeCell) *notation.Column {
		if c.column == colLasted {
			return &durations
		}
		return &times
	}
	alike := true // all times have a mark and three digits after it, so both readings put the events in the same order
	for c := range t.timeCells() {
		columnOf(c).Add(c.text)
		mark := strings.IndexAny(c.text, ".,")
		threeDigits := mark >= 0 && len(c.text)-mark == len(".000")
		alike = alike && c.column != colLasted && (threeDigits || c.text == "0" || c.text == "-1")
	}
	all.Merge(&times)
	all.Merge(&durations)
	for c := range t.timeCells() {
		style := notation.Style{Separator: separator, Column: columnOf(c), Table: &all}
		plain, problem := plainTime(style, c.text)
		if problem != nil && alike {
			plain, problem = strings.Replace(c.text, ",", ".", 1), nil
		}
		if problem != nil {
			t.bad.add(c.line, fmt.Errorf("the %s is %s, want %s", columnNames[c.column][0], problem.Got, problem.Want))
		} else if plain != c.text {
			*c.place = plain
		}
	}
}

func (t *rowTable) timesAreIntegers() bool {
	for c := range t.timeCells() {
		if _, err := strconv.ParseInt(c.text, 10, 64); err != nil {
			return false
		}
	}
	return true
}

func plainTime(style notation.Style, text string) (string, *notation.Problem) {
	at, isDate, problem := style.Date(text)
	switch {
	case problem != nil:
		return "", problem
	case isDate:
		return at.Format(time.RFC3339Nano), nil
	}
	return style.Number(text)
}
