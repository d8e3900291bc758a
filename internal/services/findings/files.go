package findings

import (
	"lightcone/experiments/result"
	"lightcone/internal/draw/report"
)

// Files returns a run's figures as SVG files, and its tables: users.csv and services.csv by period, calls.csv for the
// time after the warm-up, marks.csv and slowest.csv. In a column of service names, an empty cell means the users. Empty
// tables are omitted.
func (a Analysis) Files(figures []report.Figure) ([]result.File, error) {
	var files []result.File
	for _, f := range figures {
		files = append(files, result.File{Name: f.Name + ".svg", Data: f.SVG})
	}
	return append(files, a.c.sheets()...), nil
}

// Figures returns a run's figures, each with the caption under its title. They are named system (the call graph at its
// worst moment), course (the timeline), latency (each service's time by activity) and, if the record has critical
// paths, slowest.
func (a Analysis) Figures(caption string) []report.Figure {
	c := a.c
	figures := []report.Figure{c.drawSystem(caption), c.drawCourse(caption), c.drawLatency(caption)}
	if c.slowest() != "" {
		figures = append(figures, c.drawSlowest(caption))
	}
	return figures
}
