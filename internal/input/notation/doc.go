// Package notation works out how a spreadsheet has written a table's numbers and dates. Package internal/input/sheet and
// the reader of histories use it, so that all tables follow the same rules.
//
//	var column notation.Column
//	for _, cell := range cells {
//		column.Add(cell)
//	}
//	style := notation.Style{Separator: ';', Column: &column, Table: &column}
//	plain, problem := style.Number("1.200") // "1200", if the column also holds 600
//
// A cell such as 1.200 or 01/02/2026 has two readings. The other cells of its column decide, or else the rest of the
// table. If they do not, the result is a [Problem] that names both readings.
package notation

// Problem says why a cell cannot be read: the text found, and the text expected.
type Problem struct{ Got, Want string }

func (p *Problem) Error() string { return "got " + p.Got + ", want " + p.Want }

// Column collects what the cells of a column show about its notation. The zero value is an empty column.
type Column struct {
	point, comma bool // a number has this decimal mark beyond doubt
	hundreds     bool // a whole number has three digits, and so would look the same with grouping
	ungrouped    bool // a whole number has more than three digits and no separator
	doubtful     bool // a number such as 1.200 or 1,200 has two readings
	grouped      bool // after Merge: the doubtful numbers of some column fit its whole numbers if they are grouped
	padded       bool // a number such as 1.200 ends in a zero, which a fraction would not need

	dotted   bool   // a date is written as 31.01.2026
	excluded orders // the orders of day, month and year that some date rules out
}

// Add takes a cell into account.
func (c *Column) Add(cell string) {
	if d, ok := splitDate(cell); ok {
		c.addDate(d)
		return
	}
	c.addNumber(cell)
}

// Merge takes all cells of another column into account.
func (c *Column) Merge(other *Column) {
	c.point = c.point || other.point
	c.comma = c.comma || other.comma
	c.hundreds = c.hundreds || other.hundreds
	c.ungrouped = c.ungrouped || other.ungrouped
	c.grouped = c.grouped || other.doubtful && other.hundreds && !other.ungrouped
	c.padded = c.padded || other.padded
	c.dotted = c.dotted || other.dotted
	c.excluded |= other.excluded
}

// Style reads the cells of one column.
type Style struct {
	Separator rune    // between the fields of a row
	Column    *Column // all cells of the column
	Table     *Column // all columns, merged
}
