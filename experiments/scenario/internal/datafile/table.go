package datafile

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sheet"
	"lightcone/internal/text/mismatch"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Table is a CSV table that a key of a scenario names or contains.
type Table struct {
	Text string

	file string // "" for inline CSV
	key  *document.Value
	path string // of the key
}

// Table returns the table for the key at a path of a document. value is a file name or inline CSV, and want describes a
// valid value.
func (s *Set) Table(root *document.Value, path, value, want string) (Table, document.Problems) {
	t := Table{key: root.Follow(path), path: path}
	if strings.ContainsRune(value, '\n') {
		t.Text = value
		return t, nil
	}
	if !strings.HasSuffix(value, ".csv") || !plainName(value) {
		return t, document.Problems{t.problem(t.key.String(), want)}
	}
	text, err := s.text(value)
	if err != nil {
		return t, document.Problems{t.problem(document.Shorten(value, 60)+", "+err.Error(), want)}
	}
	t.Text = text
	t.file = value
	return t, nil
}

func (t Table) problem(got, want string) document.Problem { return t.key.Problem(t.path, got, want) }

// Problems converts the errors from parsing the table. The parameter what names the table.
func (t Table) Problems(err error, what string) (problems document.Problems) {
	for _, e := range document.Unjoined(err) {
		var wrong *sheet.Problem
		if errors.As(e, &wrong) {
			problems = append(problems, t.wrongLine(what, *wrong))
			continue
		}
		m := mismatch.Of(e)
		problems = append(problems, t.problem(document.Shorten(m.Got, 200), m.Want))
	}
	return problems
}

// TraceProblems converts the errors from parsing the table as a fault trace.
func (t Table) TraceProblems(err error) (problems document.Problems) {
	for _, e := range document.Unjoined(err) {
		var wrong *fault.TraceError
		if errors.As(e, &wrong) {
			problems = append(problems, t.wrongLine("the trace", sheet.Problem{Line: wrong.Line, Column: wrong.Column, Got: wrong.Got, Want: wrong.Want}))
			continue
		}
		problems = append(problems, t.problem(document.Shorten(e.Error(), 200), "a trace without errors"))
	}
	return problems
}

// wrongLine places an invalid line at its position in the file or, for inline CSV, at the scenario's key.
func (t Table) wrongLine(what string, p sheet.Problem) document.Problem {
	if t.file == "" {
		return t.problem(fmt.Sprintf("in line %d of %s %s", p.Line, what, p.Got), p.Want)
	}
	line := ""
	if lines := sheet.Lines(t.Text); p.Line <= len(lines) {
		line = lines[p.Line-1]
	}
	return document.Problem{File: t.file, Line: p.Line, Column: p.Column, Path: t.path, Got: p.Got, Want: p.Want, Text: line}
}

// Outside returns a problem if no row of a log falls within a run. first is the time of the first row, or sim.Never.
func (t Table) Outside(run document.Duration, first sim.Time, what string, zero *document.Moment) document.Problems {
	if run == 0 || first < sim.Time(run) || first == sim.Never && zero == nil {
		return nil
	}
	got := fmt.Sprintf("no row that lies within the run, which lasts %v", time.Duration(run))
	want := "a different zero: the moment at which the run begins"
	if first != sim.Never {
		got += fmt.Sprintf(": the first %s at %v", what, first)
	}
	if zero == nil {
		want = "times since the start of the run or, for dates and Unix seconds, the moment at which the run begins: zero: " + momentBefore(first)
	}
	return document.Problems{t.problem(got, want)}
}

// momentBefore interprets t as Unix time and formats it as a date, rounded down to the minute.
func momentBefore(t sim.Time) string {
	return time.Unix(0, int64(t)).UTC().Truncate(time.Minute).Format("2006-01-02 15:04:05")
}
