package check

import (
	"encoding/csv"
	"fmt"
	"io"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// rowsOfTable reads a table with named columns, separated by commas, semicolons or tabs. It skips lines above the
// header, such as a title.
func (t *rowTable) rowsOfTable(text string) {
	if t.tableIn(text) {
		return
	}
	first, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	t.bad.add(1, fmt.Errorf("%.60q is not the start of a history, want maps of EDN or JSON, %s, or a table with columns such as client, operation, key, value, result, invoke, return, outcome",
		strings.TrimSpace(first), historyFormat))
}

// tableIn reads the table in text, and reports whether there is one.
func (t *rowTable) tableIn(text string) bool {
	for _, comma := range [...]rune{',', ';', '\t'} {
		if head, from, skipped := t.header(text, comma); head != nil {
			t.table(text[from:], comma, head, skipped)
			t.normalizeTimes(comma)
			return true
		}
	}
	return false
}

// titles is the number of lines at the start of a file in which to look for the header.
const titles = 10

// header finds the header and returns its headings, the offset of the first data row, and the header's line number.
func (t *rowTable) header(text string, comma rune) (head []heading, from, lines int) {
	for range titles {
		line, _, more := strings.Cut(text[from:], "\n")
		from += len(line)
		if more {
			from++
		}
		lines++
		names := csv.NewReader(strings.NewReader(strings.TrimSuffix(line, "\r")))
		names.Comma, names.LazyQuotes = comma, true
		cells, _ := names.Read()
		head, has := make([]heading, len(cells)), [columns]bool{}
		for i, c := range cells {
			head[i] = newHeading(c)
			if head[i].known {
				has[head[i].column] = true
			}
		}
		if !has[colFunction] && has[colType] && (has[colOutcome] || has[colEnd]) { // in this layout, the type column holds the kind of operation
			for i := range head {
				if head[i].column == colType {
					head[i].column = colFunction
				}
			}
			has[colFunction] = true
		}
		if has[colFunction] && len(cells) > 1 {
			settle(head)
			single(head)
			return head, from, lines
		}
		if !more {
			break
		}
	}
	return nil, 0, 0
}

// table reads the rows below the header.
func (t *rowTable) table(text string, comma rune, head []heading, above int) {
	in := csv.NewReader(strings.NewReader(text))
	in.Comma, in.FieldsPerRecord, in.LazyQuotes, in.ReuseRecord = comma, -1, true, true
	in.TrimLeadingSpace = comma != '\t' // trimming tabs would drop empty cells
	keyed, named := false, [columns]string{}
	for _, h := range head {
		t.names = append(t.names, h.name)
		keyed = keyed || h.known && h.column == colKey
		if h.known && h.unit > 0 {
			t.unit[h.column] = h.unit
		}
	}
	for {
		cells, err := in.Read()
		if err == io.EOF {
			return
		}
		if err != nil {
			t.bad.add(above, err)
			return
		}
		line, _ := in.FieldPos(0)
		r, some := row{line: above + line, table: true}, false
		for i, text := range cells {
			if i >= len(head) {
				break
			}
			c, filled := head[i].column, strings.TrimSpace(text) != ""
			if !head[i].known {
				if filled && !head[i].spare {
					r.other = max(r.other, t.other(head[i].name))
				}
				continue
			}
			if c == colKey || c == colExpect || c.holdsValues() {
				text = plainCell(text)
			}
			if r.has[c] && (r.cells[c].Any != nil || !filled || !c.holdsValues()) {
				if filled && c.holdsValues() && r.cells[c].Text() != text {
					t.bad.add(r.line, fmt.Errorf("the columns %s and %s have %.40q and %.40q, want only one of these columns", named[c], head[i].name, r.cells[c].Text(), text))
				}
				continue
			}
			named[c] = head[i].name
			r.cells[c], r.has[c] = head[i].cell(cell(text, r.line, !keyed)), true
			some = some || filled
		}
		if some {
			t.add(&r)
		}
	}
}

// cell parses a table cell as nil, a string or, if lists is set, a list such as [key value].
func cell(text string, line int, lists bool) edn.Value {
	if text == "" {
		return edn.Value{Any: nil, Line: line}
	}
	if lists && strings.HasPrefix(text, "[") {
		if list, ok := listed(text); ok {
			return edn.Value{Any: list, Line: line}
		}
	}
	return edn.Value{Any: strings.Clone(text), Line: line}
}
