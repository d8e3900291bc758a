package document

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/invopop/jsonschema"

	"lightcone/internal/text/slip"
	"lightcone/internal/text/spell"
)

// maxProblems is the maximum number of problems that one error prints. The rest are counted.
const maxProblems = 50

// Problem is one error in a scenario or a repro: its position, what was found, and what was expected.
type Problem struct {
	File         string // the file's name; "--set" for an override
	Line, Column int    // starting at 1, in characters; 0 if the problem has no position
	Path         string // the JSON path of the value: $.faults[1].kind
	Got, Want    string
	Text         string // the source line
	Point        string // the grid point at which it occurs; "" if it is independent of the point

	Edit slip.Edit // the correction that Want suggests, if there is one

	UnknownKey      string // the key at Path, if its mapping does not allow it
	HasSynonym      bool   // the mapping accepts the value of UnknownKey under a name that is no mere respelling
	WantsCollection bool   // the value must be a mapping or a list, and is something else

	mapping *jsonschema.Schema // the schema of the mapping that has UnknownKey
}

// Problems is an error that lists all problems, sorted by position.
type Problems []Problem

// Error formats every problem with its source line and a caret under its position.
func (ps Problems) Error() string {
	var b strings.Builder
	for i, p := range ps {
		if i == maxProblems {
			fmt.Fprintf(&b, "\nand %d more problems", len(ps)-i)
			break
		}
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(p.String())
	}
	return b.String()
}

// String returns `file:line:col: path: got ..., want ...`, followed by the source line and a caret.
func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.place())
	if p.Path != "" {
		b.WriteString(p.Path + ": ")
	}
	b.WriteString(p.Mismatch())
	if p.Line > 0 {
		line, caret := excerpt(p.Text, p.Column)
		b.WriteString("\n    " + line + "\n    " + caret)
	}
	return b.String()
}

// Mismatch returns `got ..., want ...`, with the grid point if there is one.
func (p Problem) Mismatch() string {
	text := "got " + p.Got + ", want " + p.Want
	if p.Point != "" {
		text += " (at " + p.Point + ")"
	}
	return text
}

func (p Problem) place() string {
	switch {
	case p.File == SetFile:
		return SetFile + " " + Shorten(p.Text, 80) + ": "
	case p.Line > 0:
		return fmt.Sprintf("%s:%d:%d: ", p.File, p.Line, p.Column)
	}
	return p.File + ": "
}

// Sorted returns the problems in order of position and without duplicates, or nil if there are none.
func (ps Problems) Sorted() error {
	if len(ps) == 0 {
		return nil
	}
	sort.SliceStable(ps, func(i, j int) bool {
		a, b := &ps[i], &ps[j]
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column),
			cmp.Compare(a.Path, b.Path), cmp.Compare(a.Got, b.Got)) < 0
	})
	return slices.CompactFunc(ps, func(a, b Problem) bool { return a == b })
}

// maxExcerpt is the maximum number of characters printed from a source line.
const maxExcerpt = 100

// excerpt returns the part of a source line around a column, and a line with a caret under that column. Tabs become
// spaces and unprintable characters become dots, so that the caret lines up.
func excerpt(text string, column int) (line, caret string) {
	runes := []rune(strings.ToValidUTF8(strings.TrimRight(text, "\r\n"), "."))
	for i, r := range runes {
		switch {
		case r == '\t':
			runes[i] = ' '
		case !unicode.IsPrint(r):
			runes[i] = '.'
		}
	}
	at := min(max(column-1, 0), len(runes))
	start := max(0, at-maxExcerpt*3/4)
	end := min(len(runes), start+maxExcerpt)
	line = string(runes[start:end])
	if start > 0 {
		line, at = "..."+line, at+3
	}
	if end < len(runes) {
		line += "..."
	}
	return line, strings.Repeat(" ", at-start) + "^"
}

// Shorten returns s on one line, truncated to n characters.
func Shorten(s string, n int) string { return spell.Line(s, n) }

// Unjoined splits a joined error into its parts.
func Unjoined(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		return joined.Unwrap()
	}
	return []error{err}
}

// Distinct joins errors, dropping those whose message repeats an earlier one.
func Distinct(errs ...error) error {
	var kept []error
	said := map[string]bool{}
	for _, err := range errs {
		if err != nil && !said[err.Error()] {
			said[err.Error()], kept = true, append(kept, err)
		}
	}
	return errors.Join(kept...)
}

// SetFile is the File of a problem in an override.
const SetFile = "--set"
