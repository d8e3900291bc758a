package render

import (
	"lightcone/experiments/result"
	"lightcone/internal/draw/report"
	"lightcone/internal/exercise/given/answer"
	"lightcone/internal/exercise/given/raftlogs"
	"lightcone/sim"
)

// Answer returns the section of a report with the result of a given execution, or of given logs.
func Answer(a answer.Answer) report.Section {
	section := report.Section{Heading: a.Heading, Text: a.Sentences}
	if len(a.Rows) == 0 {
		return section
	}
	section.Table = &report.Grid{}
	for _, name := range a.Columns {
		section.Table.Columns = append(section.Table.Columns, report.Column{Name: name})
	}
	for _, row := range a.Rows {
		var cells []report.Cell
		for _, text := range row {
			cells = append(cells, report.Cell{Text: text})
		}
		section.Table.Rows = append(section.Table.Rows, cells)
	}
	return section
}

// GivenLogs returns the pictures of the logs in a protocol's parameters, with and without the answer. It returns nil if there are none.
func GivenLogs(params any, faults []sim.At) []result.File {
	q := raftlogs.Of(params, faults...)
	if q == nil {
		return nil
	}
	return []result.File{{Name: "logs.svg", Data: q.SVG(true)}, {Name: "logs-question.svg", Data: q.SVG(false)}}
}
