package sheet

import (
	"slices"
	"sort"
	"strconv"

	"lightcone/internal/input/notation"
)

// survey notes how each column writes its numbers and dates.
func (t *Table) survey() {
	t.notations = make([]notation.Column, len(t.units))
	for _, r := range t.Rows {
		if r.Wrong != nil {
			continue // its cells may be in the wrong columns
		}
		for i, c := range r.Cells {
			t.notations[i].Add(c.Text)
		}
	}
	for i := range t.notations {
		t.notation.Merge(&t.notations[i])
	}
}

// styleOf returns the style of a cell's column, which it finds by the cell's position. A cell from elsewhere is read in
// the style of the whole table.
func (t *Table) styleOf(c Cell) notation.Style {
	style := notation.Style{Separator: t.comma, Column: &t.notation, Table: &t.notation}
	row := sort.Search(len(t.Rows), func(i int) bool { return t.Rows[i].Line > c.Line }) - 1
	if row < 0 {
		return style
	}
	column := slices.IndexFunc(t.Rows[row].Cells, func(d Cell) bool { return d.Line == c.Line && d.Column == c.Column })
	if column >= 0 && column < len(t.notations) {
		style.Column = &t.notations[column]
	}
	return style
}

// Plain normalizes the number at the start of a cell, so that it has a decimal point and no grouping. An ambiguous
// number is a [Problem].
func (t *Table) Plain(c Cell) (string, *Problem) {
	plain, p := t.styleOf(c).Number(c.Text)
	if p != nil {
		return "", c.Wrong(p.Got, p.Want)
	}
	return plain, nil
}

// Number parses a cell as a number.
func (t *Table) Number(c Cell) (float64, *Problem) {
	text, p := t.Plain(c)
	if p != nil {
		return 0, p
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || x != x || x-x != 0 {
		return 0, c.Wrong(quoted(c.Text), "a number")
	}
	return x, nil
}
