// Package report writes a document of sections, tables and figures as a self-contained HTML page or as Markdown.
//
//	d := report.Document{Title: "raft-wan", Lead: "What do clients see?", Sections: []report.Section{
//	    {Heading: "Metrics", Table: &report.Grid{Columns: columns, Rows: rows}},
//	    {Heading: "Figures", Figures: []report.Figure{{Name: "latency", Caption: "...", Alt: "...", SVG: svg}}},
//	}}
//	os.WriteFile("report.html", d.HTML(), 0o644)
//
// The page loads no resources and runs no scripts. Its figures are inline SVG, and its content security policy forbids
// everything else. It is readable on a phone, in dark mode, in print and with forced colors. Figures keep a white
// background, and wide tables and figures scroll on their own. The page aims to meet WCAG 2.2, level AA.
//
// All text is escaped. SVG is reduced to the elements that draw or describe. The same document always produces the same
// bytes.
package report
