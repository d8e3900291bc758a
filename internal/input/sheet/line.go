package sheet

import (
	"slices"
	"strings"
)

// line is the raw text of a row. It spans several lines if a quoted cell contains a newline.
type line struct {
	text      string
	number    int  // the number of its first line, from 1
	separator rune // for the first row only: the separator from a preceding sep= line
}

const blanks = " \t\r\n\u00a0\ufeff"

var newlines = strings.NewReplacer("\r\n", "\r\n", "\r", "\n") // a lone carriage return also ends a line

// Lines splits a text into lines, numbered as in a [Problem].
func Lines(text string) []string { return strings.Split(newlines.Replace(text), "\n") }

// split divides text into rows. It drops empty rows, comments, and the code fences of text copied from a chat or wiki.
// It returns separately the comments that start a line, and have no space after their #.
func split(text string) (rows, tagged []line, err error) {
	if strings.Count(text, "\r") > strings.Count(text, "\r\n") {
		text = newlines.Replace(text)
	}
	rows = make([]line, 0, min(strings.Count(text, "\n")+1, len(text)/4+1))
	separator := rune(0)
	for number, rest := 1, text; rest != ""; {
		end, open := endOfRow(rest)
		if open >= 0 {
			return nil, nil, &Problem{Line: number, Column: open + 1, Got: "an unclosed quote", Want: `a closing " after the cell`}
		}
		row := rest[:end]
		rest = rest[end:]
		at := number
		number += strings.Count(row, "\n")
		if after, ok := strings.CutPrefix(strings.TrimLeft(row, blanks), "#"); ok && comments(row, strings.IndexByte(row, '#')) && after == strings.TrimLeft(after, blanks+"#") {
			tagged = append(tagged, line{text: strings.TrimRight(row, "\r\n"), number: at})
		}
		row = withoutComment(row)
		if sep, ok := declared(row); ok && len(rows) == 0 {
			separator = sep
			continue
		}
		if text := strings.Trim(row, blanks); text != "" && !strings.HasPrefix(text, "```") {
			rows = append(rows, line{text: strings.TrimRight(row, "\r\n"), number: at})
		}
	}
	if len(rows) > 0 {
		rows[0].separator = separator
	}
	return rows, tagged, nil
}

// declared returns the separator that a line such as sep=; declares.
func declared(row string) (rune, bool) {
	s, ok := strings.CutPrefix(strings.ToLower(strings.Trim(row, " \r\n\ufeff\"")), "sep=")
	if !ok || len(s) != 1 {
		return 0, false
	}
	return rune(s[0]), true
}

// endOfRow returns where the next row begins. open is the position of an unclosed quote, or -1.
func endOfRow(s string) (end, open int) {
	open = -1
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == '"' && open >= 0:
			open = -1
		case s[i] == '"' && opens(s, i):
			open = i
		case open < 0 && s[i] == '\n':
			return i + 1, -1
		case open < 0 && s[i] == '#' && comments(s, i):
			if n := strings.IndexByte(s[i:], '\n'); n >= 0 {
				return i + n + 1, -1
			}
			return len(s), -1
		}
	}
	return len(s), open
}

// opens reports whether a quote starts a cell. Elsewhere, a quote is an ordinary character.
func opens(s string, i int) bool {
	before := strings.TrimRight(s[:i], " \u00a0\ufeff")
	return before == "" || strings.ContainsRune(",;\t\n\r\"", rune(before[len(before)-1]))
}

// comments reports whether a # starts a comment, which it does at the start of a cell or after white space. Spreadsheet
// error values such as #N/A are not comments, so that their rows are not silently dropped.
func comments(s string, i int) bool {
	return (i == 0 || strings.IndexByte(blanks+",;", s[i-1]) >= 0) && !slices.ContainsFunc(noValues[:], func(e string) bool { return strings.HasPrefix(s[i:], e) })
}

var noValues = [...]string{"#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!"}

// withoutComment removes a comment outside quotes.
func withoutComment(row string) string {
	inside := false
	for i := range len(row) {
		switch {
		case row[i] == '"' && (inside || opens(row, i)):
			inside = !inside
		case row[i] == '#' && !inside && comments(row, i):
			return row[:i]
		}
	}
	return row
}

// cells splits a row at a separator.
func (l line) cells(comma rune) Row {
	r := Row{Line: l.number, Cells: make([]Cell, 0, min(1+strings.Count(l.text, string(comma)), maxFields+1))}
	start, inside, number, bol := 0, false, l.number, 0
	afterQuote := -1 // a quote at this index is the second of a doubled quote
	add := func(end int) {
		r.Cells = append(r.Cells, cellOf(l.text[start:end], number, start-bol+1))
	}
	for i := range len(l.text) {
		switch c := l.text[i]; {
		case c == '"' && (inside || i == afterQuote || strings.Trim(l.text[start:i], blanks) == ""):
			inside, afterQuote = !inside, i+1
		case c == '\n':
			number, bol = number+1, i+1
		case rune(c) == comma && !inside:
			add(i)
			start = i + 1
			if len(r.Cells) > maxFields {
				return r
			}
		}
	}
	add(len(l.text))
	return r
}

// cellOf returns a field without its surrounding white space and quotes.
func cellOf(s string, number, column int) Cell {
	trimmed := strings.TrimLeft(s, blanks)
	c := Cell{Line: number, Column: column + len(s) - len(trimmed)}
	trimmed = strings.TrimRight(trimmed, blanks)
	if len(trimmed) >= 2 && trimmed[0] == '"' && trimmed[len(trimmed)-1] == '"' {
		trimmed = strings.Trim(strings.ReplaceAll(trimmed[1:len(trimmed)-1], `""`, `"`), blanks)
	}
	c.Text = trimmed
	return c
}
