package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/internal/text/prose"
)

// WrappedRow adds a row of cells followed by a text, which continues in further rows if it is long.
func (t *Table) WrappedRow(text string, cells ...string) {
	const textWidth = 85
	lines := prose.Wrap(cmp.Or(text, "-"), "", prose.AtMost(textWidth))
	for _, line := range lines {
		t.Row(append(slices.Clip(cells), line)...)
		cells = make([]string, len(cells))
	}
}

// Table lays out text in columns. If a row's last cell has several lines, the rest are printed below the row.
type Table struct{ Rows [][]string }

func (t *Table) Row(cells ...string) { t.Rows = append(t.Rows, cells) }

// Trim removes the columns that have nothing but a heading.
func (t *Table) Trim() {
	for i := len(t.Rows[0]) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(t.Rows[1:], func(row []string) bool { return i < len(row) && row[i] != "" }) {
			for r := range t.Rows {
				t.Rows[r] = slices.Delete(t.Rows[r], i, i+1)
			}
		}
	}
}

// Print aligns the columns, indented by two spaces, with no spaces at the ends of lines.
func (t *Table) Print(w io.Writer) {
	var widths []int
	for _, row := range t.Rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			first, _, _ := strings.Cut(cell, "\n")
			widths[i] = max(widths[i], Width(first))
		}
	}
	for _, row := range t.Rows {
		var b strings.Builder
		for i, cell := range row {
			first, more, _ := strings.Cut(cell, "\n")
			if widths[i] > 0 {
				b.WriteString("  " + first + strings.Repeat(" ", widths[i]-Width(first)))
			}
			if more != "" {
				b.WriteString("\n    " + strings.ReplaceAll(strings.TrimRight(more, "\n"), "\n", "\n    "))
			}
		}
		fmt.Fprintln(w, strings.TrimRight(b.String(), " "))
	}
}

// Lines returns the lines that Print writes.
func (t *Table) Lines() []string {
	var b strings.Builder
	t.Print(&b)
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

// Width returns the printed width of a cell, ignoring color codes.
func Width(cell string) int {
	for strings.Contains(cell, "\x1b[") {
		from := strings.Index(cell, "\x1b[")
		cell = cell[:from] + cell[from+strings.IndexByte(cell[from:], 'm')+1:]
	}
	return utf8.RuneCountInString(cell)
}
