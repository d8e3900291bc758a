package workload

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"lightcone/internal/input/sheet"
	"lightcone/internal/text/spell"
)

const wantRequestRows = "one row for each request, or a load curve with only the columns time and rps (or set clients.column)"

// rateWords lists the words in a heading that suggest that a row represents many requests.
var rateWords = []string{"rps", "qps", "tps", "rpm", "qpm", "iops", "rate", "count", "requests", "reqs", "queries", "ops", "operations",
	"calls", "hits", "arrivals", "load", "throughput", "traffic", "volume", "weight", "per", "users", "clients", "concurrency"}

// checkColumns reports unread columns that the trace's author probably expects to have an effect.
func checkColumns(t *sheet.Table) (errs []error) {
	for _, column := range t.Unread {
		heading, name := column[0], strings.ToLower(column[0].Text)
		got := fmt.Sprintf("the column %.60q, which is not read", heading.Text)
		numeric := len(column) > 1 && !slices.ContainsFunc(column[1:], func(c sheet.Cell) bool { return !isNumber(c.Text) })
		switch meant := misspelled(name); {
		case numeric && namesRate(name):
			errs = append(errs, heading.Wrong(got, wantRequestRows+"; if each row is a request, remove the column"))
		case meant != "":
			errs = append(errs, heading.Wrong(got, fmt.Sprintf("%q, or no such column", meant)))
		case !isLog(t):
			errs = append(errs, heading.Wrong(got, "one row for each request, with the column time and any of operation, key, value and client: rename or remove it; for a load curve, set clients.column to the heading of the rates"))
		}
	}
	return errs
}

// isLog reports whether a table with the requestColumns gives an operation, a key or a client.
func isLog(t *sheet.Table) bool {
	return slices.ContainsFunc(t.Rows, func(r sheet.Row) bool { return r.Cells[1].Text+r.Cells[2].Text+r.Cells[4].Text != "" })
}

// namesRate reports whether a heading names a request rate or count. It does not match other counts, such as
// retry_count.
func namesRate(heading string) bool {
	words := strings.FieldsFunc(heading, func(r rune) bool { return !unicode.IsLetter(r) })
	if len(words) == 2 && words[1] == "count" {
		return slices.Contains([]string{"request", "req", "op", "query", "hit"}, words[0]) || slices.Contains(rateWords, words[0])
	}
	return heading == "n" || strings.Contains(heading, "/s") || strings.Contains(heading, "/min") ||
		slices.ContainsFunc(words, func(w string) bool { return slices.Contains(rateWords, w) })
}

// misspelled returns the column name that a heading probably misspells, or "" if there is none.
func misspelled(heading string) string {
	for _, name := range []string{"operation", "key", "value", "client"} {
		if heading != name && spell.Distance(heading, name) <= 1+len(name)/9 {
			return name
		}
	}
	return ""
}

// isNumber reports whether a cell is a number with an optional unit, such as 1,200.5 or 100/s.
func isNumber(text string) bool {
	text = strings.TrimRight(text, "/abcdefghijklmnopqrstuvwxyzK ")
	return text != "" && strings.Trim(text, "0123456789.,'’+-eE \u00a0\u202f") == "" && strings.ContainsAny(text, "0123456789")
}
