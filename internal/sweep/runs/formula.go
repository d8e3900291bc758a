package runs

import (
	"slices"
	"strings"
)

// A spreadsheet treats a cell that starts with one of these characters as a formula, unless an apostrophe precedes it.
const formulas = "=+-@"

// The strings that pandas reads as a missing value, except those that start like a formula.
var noValue = []string{"#N/A", "#N/A N/A", "#NA", "1.#IND", "1.#QNAN", "<NA>", "N/A", "NA", "NULL", "NaN", "None", "n/a", "nan", "null"}

// text escapes a label or name for a CSV file. It adds an apostrophe if a spreadsheet would read the text as a formula,
// or pandas as a missing value.
func text(s string) string {
	if slices.Contains(noValue, strings.TrimLeft(s, "'")) {
		return "'" + s
	}
	if _, number := parseFloat(s); number || s == "" {
		return s
	}
	if rest := strings.TrimLeft(s, "'"); rest != "" && strings.IndexByte(formulas, rest[0]) >= 0 {
		return "'" + s
	}
	return s
}

// plainText is the inverse of text.
func plainText(s string) string {
	if rest := strings.TrimLeft(s, "'"); rest != s && rest != "" && (strings.IndexByte(formulas, rest[0]) >= 0 || slices.Contains(noValue, rest)) {
		return s[1:]
	}
	return s
}

// texts applies text to each name, in place.
func texts(names []string) []string {
	for i := range names {
		names[i] = text(names[i])
	}
	return names
}

// plainTexts applies plainText to each cell of a record.
func plainTexts(cells []string) []string {
	plain := make([]string, len(cells))
	for i := range cells {
		plain[i] = plainText(cells[i])
	}
	return plain
}

// AsText escapes a name for a CSV file, so that spreadsheets do not read it as a formula and pandas does not read it as
// a missing value.
func AsText(name string) string { return text(name) }
