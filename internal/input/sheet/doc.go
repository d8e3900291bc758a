// Package sheet reads CSV-like tables as people, spreadsheets and measuring tools save them, such as failure logs and
// latency tables.
//
//	t, err := sheet.Read(text, sheet.Column{Name: "node"}, sheet.Column{Name: "from", Also: []string{"down"}}, sheet.Column{Name: "to", Also: []string{"up"}, Optional: true})
//	for _, row := range t.Rows {
//		seconds, problem := t.Number(row.Cells[1])
//
// # Accepted input
//
// Fields may be quoted, and are separated by commas, semicolons or tabs; the header determines which. A title or a
// "sep=;" line may precede the header. Columns may be in any order and letter case, and extra columns are ignored, as
// are empty rows, rows with only separators, and comments after #.
//
// Numbers may have a decimal point or comma, grouped digits and an exponent. Dates are accepted if the caller says
// which moment is time 0.
//
// # Rejected input
//
// An ambiguous value, such as 1,234 or 01/02/2026, is an error unless the other cells of its column or of the table
// resolve it (see package notation). Every error is a *[Problem] with a line and column.
//
// # Out of scope
//
// This package does not interpret cells; packages fault and network do that. It does not read files with several
// tables, or cells that span rows.
package sheet
