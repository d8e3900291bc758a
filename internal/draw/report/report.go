package report

// Document is a report.
type Document struct {
	Title    string
	Lead     string // the question that it answers, in one or two sentences
	Sections []Section
}

// Section is a heading and its content. The fields appear in this order, and empty ones are omitted.
type Section struct {
	Heading string
	Text    []string // paragraphs of plain text
	Table   *Grid
	More    []*Grid // additional tables, each with a caption
	Figures []Figure
	Code    string // preformatted text, such as a scenario or a command

	Folded bool // a page shows only the heading until the reader opens it
	Beside bool // a wide page shows the figures next to the rest, and no higher than the screen

	SideBySide bool // a wide page shows the figures next to each other
}

// Grid is a table.
type Grid struct {
	Caption string
	Columns []Column
	Rows    [][]Cell
}

// Column is the name and format of a column.
type Column struct {
	Name    string
	Numeric bool // right-aligned, with tabular digits
}

// Cell is a table entry. For a check, Text states the result, and Mark adds a symbol and, in HTML, a color.
type Cell struct {
	Text string
	Mark Mark
}

// Mark is the highlighting of a cell.
type Mark uint8

// Marks.
const (
	Plain Mark = iota
	Good       // agrees, passes
	Bad        // differs, fails
	Doubt      // undecided, or never observed
)

// Figure is an image with its text alternative.
type Figure struct {
	Name    string // the base name of its files
	Caption string
	Alt     string // a description for screen readers
	SVG     []byte
	Link    string // the name of a file next to the report, to which the end of the caption links; may be empty
}
