package uptime

import (
	"slices"
	"sort"

	"lightcone/experiments/result"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/sim/measure"
)

// Tables returns outages.csv and, if the run has clients, requests.csv.
func (p *Run) Tables() []result.File {
	files := []result.File{{Name: "outages.csv", Data: p.OutagesTable()}}
	if p.HasClients {
		files = append(files, result.File{Name: "requests.csv", Data: p.RequestsTable()})
	}
	return files
}

// Figures plots the distribution of outage lengths, and a timeline of the outages and their causes. sites is nil, or
// has the site of each node. The timeline needs no title and no report.
func (p *Run) Figures(l *runreport.Lanes, sites []string) []result.File {
	type plot = fallback.Picture[result.File]
	var plots []plot
	if len(p.Report.Outages) > 0 {
		draw := func() ([]result.File, error) { return runreport.OutageFigure(p.Report, l.Caption) }
		plots = append(plots, plot{Name: "outages", Draw: draw})
	}
	l.Title = "When the service was available"
	l.Report = p.Report
	if sites != nil {
		groupBySite(l, sites)
	}
	drawLanes := func() ([]result.File, error) { return l.Files("lanes") }
	return fallback.All(append(plots, plot{Name: "lanes", Draw: drawLanes})...)
}

// groupBySite reorders the lanes of the nodes, so that those of a site are together.
func groupBySite(l *runreport.Lanes, sites []string) {
	order := make([]int, len(l.Names))
	for node := range order {
		order[node] = node
	}
	rank := func(i int) int { return slices.Index(sites, sites[order[i]]) }
	sort.SliceStable(order, func(a, b int) bool { return rank(a) < rank(b) })

	report := *l.Report // the run's own report stays in the order of the nodes
	report.Nodes = nil
	var names []string
	var leads [][]measure.Span
	for _, node := range order {
		report.Nodes = append(report.Nodes, l.Report.Nodes[node])
		names = append(names, l.Names[node])
		if l.Leads != nil {
			leads = append(leads, l.Leads[node])
		}
	}
	l.Report = &report
	l.Names = names
	l.Leads = leads
}
