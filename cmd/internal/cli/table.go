package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"
)

// Table lays out text in columns. If a cell has several lines, the rest are printed below its row as they are.
type Table struct {
	Rows [][]string
	// Labels is the number of columns that name a row, which each part of a split table repeats. 0 means 1.
	Labels int
	// MayTranspose says that the first row and the first column both hold headings.
	MayTranspose bool
}

// gap precedes each column.
const gap = "  "

// Row adds a row.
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

// PrintTable prints a table within the width of the screen.
func (c *Env) PrintTable(t Table) {
	for _, line := range t.Fitted(c.Width()) {
		fmt.Fprintln(c.Out, line)
	}
}

// Lines returns the lines of the table, however wide they are.
func (t Table) Lines() []string { return t.lines(t.widths(Width)) }

// Fitted returns the lines of the table within a width. A table that is too wide is transposed, or its cells are wrapped, or it
// is split, in that order of preference. A word, such as a path, is never broken.
func (t Table) Fitted(width int) []string {
	forms := []Table{t}
	if t.MayTranspose {
		forms = append(forms, t.transposed())
	}
	for _, form := range forms {
		if lineWidth(form.widths(Width)) <= width {
			return form.Lines()
		}
	}
	slices.SortStableFunc(forms, func(a, b Table) int { return lineWidth(a.widths(Width)) - lineWidth(b.widths(Width)) })
	var lines []string
	for i, part := range forms[0].split(width) {
		if i > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, part.lines(part.narrowed(width))...)
	}
	return lines
}

func (t Table) transposed() Table {
	turned := Table{Rows: make([][]string, len(t.Rows[0]))}
	for _, row := range t.Rows {
		for i, cell := range row {
			turned.Rows[i] = append(turned.Rows[i], cell)
		}
	}
	return turned
}

// split divides the columns among as few tables as fit in the width once their cells are wrapped.
func (t Table) split(width int) (parts []Table) {
	least := t.minWidths(width)
	labels := max(t.Labels, 1)
	if len(least) <= labels {
		return []Table{t}
	}
	room := width - lineWidth(least[:labels])
	for from := labels; from < len(least); {
		to := from + 1
		for to < len(least) && lineWidth(least[from:to+1]) <= room {
			to++
		}
		var part Table
		for _, row := range t.Rows {
			full := make([]string, len(least))
			copy(full, row)
			part.Row(slices.Concat(full[:labels], full[from:to])...)
		}
		parts = append(parts, part)
		from = to
	}
	return parts
}

// narrowed returns widths of the columns that fit in a line, if any do. Each step narrows the column that adds the fewest lines.
func (t Table) narrowed(width int) []int {
	widths := t.widths(func(cell string) int { return min(Width(cell), width) })
	least := t.minWidths(width)
	for lineWidth(widths) > width {
		best := -1
		bestHeight := 0
		for i := range widths {
			if widths[i] <= least[i] {
				continue
			}
			widths[i]--
			height := t.roughHeight(widths)
			widths[i]++
			if best < 0 || height < bestHeight || height == bestHeight && widths[i] > widths[best] {
				best = i
				bestHeight = height
			}
		}
		if best < 0 {
			break
		}
		widths[best]--
	}
	return widths
}

// roughHeight returns the number of lines that the table would take if cells could break anywhere.
func (t Table) roughHeight(widths []int) (lines int) {
	for _, row := range t.Rows {
		tallest := 1
		for i, cell := range row {
			if len(cell) > widths[i] && widths[i] > 0 {
				tallest = max(tallest, (Width(cell)+widths[i]-1)/widths[i])
			}
		}
		lines += tallest
	}
	return lines
}

// widths returns the greatest width of a cell in each column.
func (t Table) widths(widthOf func(cell string) int) (widths []int) {
	for _, row := range t.Rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			first, _, _ := strings.Cut(cell, "\n")
			widths[i] = max(widths[i], widthOf(first))
		}
	}
	return widths
}

// minWidths returns how narrow each column may become. The first one stays whole unless it takes much of the line.
func (t Table) minWidths(line int) []int {
	least := t.widths(minWidth)
	least[0] = max(least[0], min(t.widths(Width)[0], line*3/8))
	return least
}

// minWidth returns the width to which a cell can be wrapped and still be read. A color would spill into other cells.
func minWidth(cell string) int {
	if strings.Contains(cell, colorStart) {
		return Width(cell)
	}
	const readable = 14
	least := min(Width(cell)/2, readable)
	for word := range strings.FieldsSeq(glued(cell)) {
		least = max(least, Width(word))
	}
	return least
}

// lineWidth returns the width of a line with the given columns.
func lineWidth(columns []int) (sum int) {
	for _, width := range columns {
		if width > 0 {
			sum += len(gap) + width
		}
	}
	return sum
}

// lines lays out the table with the given widths of its columns.
func (t Table) lines(widths []int) (all []string) {
	for _, row := range t.Rows {
		lines := []string{""}
		var below []string
		for i, cell := range row {
			first, more, _ := strings.Cut(strings.TrimRight(cell, "\n"), "\n")
			for line := range strings.Lines(more) {
				below = append(below, gap+gap+strings.TrimSuffix(line, "\n"))
			}
			if first == "" {
				continue
			}
			pieces := []string{first}
			if Width(first) > widths[i] {
				pieces = wrap(first, "", widths[i])
			}
			for n, piece := range pieces {
				if n == len(lines) {
					lines = append(lines, "")
				}
				padding := max(0, lineWidth(widths[:i])-Width(lines[n]))
				lines[n] += strings.Repeat(" ", padding) + gap + strings.TrimRight(piece, " ")
			}
		}
		all = append(append(all, lines...), below...)
	}
	return all
}

const colorStart = "\x1b["

// terminal measures text. Unlike the library's default, it ignores the locale, so that output is the same on every machine.
var terminal = &runewidth.Condition{StrictEmojiNeutral: true}

// Width returns the printed width of a cell's first line, ignoring color codes.
func Width(cell string) (width int) {
	cell, _, _ = strings.Cut(cell, "\n")
	for cell != "" {
		text, code, _ := strings.Cut(cell, colorStart)
		width += terminal.StringWidth(text)
		_, cell, _ = strings.Cut(code, "m")
	}
	return width
}
