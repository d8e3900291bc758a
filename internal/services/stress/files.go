package stress

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
)

// ResultFiles returns the table, the plot, the report, and the baseline scenario with its data files.
func (r *Results) ResultFiles() ([]result.File, error) {
	plot := r.plot()
	files := fallback.Or(plotName, func() ([]result.File, error) { return runreport.FigureFiles(plot, plotName) })
	var figures []report.Figure
	if len(files) > 0 && files[0].Name == plotName+".svg" {
		figures = append(figures, report.Figure{Name: plotName, Caption: plot.Title, Alt: plot.Alt(), SVG: files[0].Data})
	}
	baseline := r.test.Baseline
	files = append(files, result.File{Name: tableFile, Data: r.csv()}, result.File{Name: ReportFile, Data: r.report(figures).HTML()},
		result.File{Name: "summary.json", Data: result.Indented(r)}, result.File{Name: BaselineFile, Data: []byte(baseline.Source())})
	for _, f := range baseline.Files() {
		files = append(files, result.File{Name: f.Name, Data: []byte(f.Text)})
	}
	if err := result.Unique(files); err != nil {
		return nil, err
	}
	manifest := result.Manifest{Format: result.StressFormat, Version: scenario.Version, Scenario: r.Scenario, Seed: r.FirstSeed, Set: []string{},
		Digest: r.Baseline.Digest, Files: result.Listing(files)}
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(manifest)}), nil
}

func (r *Results) report(figures []report.Figure) *report.Document {
	var commands strings.Builder
	for _, row := range r.Rows() {
		fmt.Fprintf(&commands, "# %s\n%s\n", row.Name, row.Command)
	}
	d := &report.Document{Title: "What breaks first in " + r.Scenario, Sections: []report.Section{
		{Heading: "Findings", Text: slices.Concat(r.Headline, r.Findings), Figures: figures},
		{Heading: "Faults", Text: append([]string{r.Method()}, r.Legend(len(r.Faults))...), Table: r.FaultTable(len(r.Faults))},
	}}
	if len(r.Loads) > 0 {
		d.Sections = append(d.Sections, report.Section{Heading: "Load", Table: r.LoadTable()})
	}
	if len(r.Questions) > 0 {
		d.Sections = append(d.Sections, report.Section{Heading: "Assumptions", Table: r.questionTable()})
	}
	if len(r.Notes) > 0 {
		d.Sections = append(d.Sections, report.Section{Heading: "Notes", Text: r.Notes})
	}
	d.Sections = append(d.Sections, report.Section{Heading: "Repeat a run", Code: commands.String()})
	return d
}

// csv returns one line for each case.
func (r *Results) csv() []byte {
	var lines [][]string
	for i, row := range r.Rows() {
		var names, cells []string
		for _, field := range row.fields() {
			names, cells = append(names, field[0]), append(cells, field[1])
		}
		if i == 0 {
			lines = append(lines, names)
		}
		lines = append(lines, cells)
	}
	return result.CSV(lines...)
}

// fields returns the name and the text of each CSV column.
func (row *Row) fields() [][2]string {
	number := func(x float64) string { return strconv.FormatFloat(x, 'g', 6, 64) }
	given := func(x float64) string { return strings.TrimPrefix(number(x), "0") }
	recovery, hit := "", []string{}
	if row.Recovery != nil {
		recovery = number(*row.Recovery)
	}
	for _, h := range row.Hit {
		hit = append(hit, h.Entry)
	}
	return [][2]string{
		{"rank", given(float64(row.Rank))}, {"kind", string(row.Kind)}, {"service", row.Service}, {"instances", given(float64(row.Instances))},
		{"factor", given(row.Factor)}, {"for_s", number(row.For)}, {"operations", fmt.Sprintf("%.0f", row.Operations)},
		{"bad", number(row.Bad.Value)}, {"bad_low", number(row.Bad.Low)}, {"bad_high", number(row.Bad.High)},
		{"failed", number(row.Failed)}, {"unfinished", number(row.Unfinished)}, {"degraded", number(row.Degraded)}, {"slow", number(row.Slow)},
		{"excess", number(row.Excess.Value)}, {"excess_low", number(row.Excess.Low)}, {"excess_high", number(row.Excess.High)},
		{"entries_hit", strings.Join(hit, "; ")},
		{"recovered", strconv.Itoa(row.Recovered)}, {"unrecovered", strconv.Itoa(row.Unrecovered)}, {"time_to_recover_s", recovery},
		{"backlog", number(row.Backlog)}, {"backlog_at", row.BacklogAt}, {"lost", number(row.Lost)}, {"stale_reads", number(row.Stale)},
		{"stopped", strconv.Itoa(row.Stopped)}, {"violated", row.Violated}, {"command", row.Command},
		{"condition", row.Condition},
	}
}
