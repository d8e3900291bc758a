package uptime

import (
	"lightcone/experiments/result"
	"lightcone/internal/undrawn"
	"lightcone/models/fault"
)

// Tables returns outages.csv and, if the run has clients, requests.csv.
func (p *Run) Tables() []result.File {
	files := []result.File{{Name: "outages.csv", Data: p.OutagesTable()}}
	if p.HasClients {
		files = append(files, result.File{Name: "requests.csv", Data: p.RequestsTable()})
	}
	return files
}

// Figures plots the distribution of outage lengths, and a timeline of the outages and their causes.
func (p *Run) Figures(caption string, faults fault.Plan, nodeNames []string) []result.File {
	var files []result.File
	if len(p.Report.Outages) > 0 {
		files = undrawn.Or("outages", func() ([]result.File, error) { return result.OutageFigure(p.Report, caption) })
	}
	l := &result.Lanes{Title: "When the service was available", Caption: caption, Report: p.Report, Faults: faults, Names: nodeNames}
	lanes := undrawn.Or("lanes", func() ([]result.File, error) { return l.Files("lanes") })
	return append(files, lanes...)
}
