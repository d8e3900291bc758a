package deployment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
)

// The names of the files.
const (
	ReportFile  = "report.html"
	TableFile   = "stress.csv"
	furtherFile = "further-cases.csv"
)

// ResultFiles returns the pictures, the table, the report and the summary, with the manifest last.
func (r *Results) ResultFiles() ([]result.File, error) {
	d := r.report()
	var files []result.File
	for _, section := range d.Sections {
		for _, f := range section.Figures {
			files = append(files, result.File{Name: f.Name + ".svg", Data: f.SVG})
		}
	}
	for i, p := range r.Points {
		if p.Downtime != nil && p.Downtime.diagram != "" {
			files = append(files, result.File{Name: "diagram" + r.suffix(i) + ".rbd", Data: []byte(p.Downtime.diagram)})
		}
	}
	files = append(files,
		result.File{Name: TableFile, Data: r.csv()},
		result.File{Name: furtherFile, Data: r.furtherCSV()},
		result.File{Name: ReportFile, Data: d.HTML()},
		result.File{Name: "summary.json", Data: result.Indented(r)},
	)
	manifest := result.Manifest{
		Format:   result.StressFormat,
		Version:  scenario.Version,
		Scenario: r.Scenario,
		Seed:     r.FirstSeed,
		Set:      []string{},
		Digest:   r.Points[0].Cases[0].Digest,
		Files:    result.Listing(files),
	}
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(manifest)}), nil
}

// suffix tells the files of the i-th deployment from those of the others.
func (r *Results) suffix(i int) string {
	if len(r.Points) == 1 {
		return ""
	}
	return fmt.Sprint("-", i+1)
}

func (r *Results) report() *report.Document {
	d := &report.Document{Title: "What " + r.Scenario + " survives", Lead: r.FirstLine()}
	if len(r.Points) == 1 {
		p := r.Points[0]
		d.Sections = []report.Section{
			{Heading: "Layout and cases", Figures: p.figures(r.suffix(0)), SideBySide: true},
			{Heading: "Cases", Text: slices.Concat(p.Setup, runreport.Sentences(p.Reasons())), Table: p.Table()},
			{Heading: "Further cases", Table: p.furtherDetails()},
		}
		d.Sections = append(d.Sections, p.downtimeSections("Downtime per year", false)...)
	} else {
		d.Sections = []report.Section{{Heading: "Side by side", Table: r.Table()}, {Heading: "Further cases", Table: r.FurtherTable(true)}}
		for i, p := range r.Points {
			d.Sections = append(d.Sections,
				report.Section{Heading: p.Label, Text: []string{p.Headline}, Figures: p.figures(r.suffix(i)), SideBySide: true},
				report.Section{Heading: "Cases of " + p.Label, Text: slices.Concat(p.Setup, p.Reasons()), Table: p.Table(), Folded: true},
				report.Section{Heading: "Further cases of " + p.Label, Table: p.furtherDetails(), Folded: true},
			)
			d.Sections = append(d.Sections, p.downtimeSections("Downtime of "+p.Label, true)...)
		}
	}

	var commands strings.Builder
	for _, p := range r.Points {
		for _, row := range p.Cases {
			fmt.Fprintf(&commands, "# %s\n%s\n", strings.TrimSpace(p.Label+" "+row.Name), row.Command)
		}
		for _, row := range p.Further {
			if row.Command != "" {
				fmt.Fprintf(&commands, "# %s\n%s\n", strings.TrimSpace(p.Label+" "+row.Name), row.Command)
			}
		}
	}
	d.Sections = append(d.Sections,
		report.Section{Heading: "Method", Text: slices.Concat(r.Method(), runreport.Sentences(r.Notes))},
		report.Section{Heading: "Repeat a run", Code: commands.String(), Folded: true},
	)
	return d
}

// downtimeSections returns the section on the downtime, if the deployment has failure rates.
func (p *Point) downtimeSections(heading string, isFolded bool) []report.Section {
	d := p.Downtime
	if d == nil {
		return nil
	}
	return []report.Section{{Heading: heading, Text: d.Findings(), Table: d.Table(), Code: d.Sweep, Folded: isFolded}}
}

// figures returns the two pictures of a deployment.
func (p *Point) figures(suffix string) []report.Figure {
	return []report.Figure{
		{Name: "layout" + suffix, Caption: "The servers, and the round trips between their sites.", Alt: strings.Join(p.Setup, ". "), SVG: p.drawLayout()},
		{Name: "cases" + suffix, Caption: "What the clients get after each fault: the median latency of reads / writes.", Alt: p.Headline, SVG: p.drawCases()},
	}
}

// csv returns a line for each site of each case.
func (r *Results) csv() []byte {
	lines := [][]string{{
		"point", "case", "kind", "scope", "left", "survives", "survived", "outage_s", "outage_low_s", "outage_high_s", "site",
		"get_ms", "get_failed", "put_ms", "put_failed", "lost_writes", "stale_reads", "violated", "why", "command",
	}}
	for _, p := range r.Points {
		for _, row := range p.Cases {
			outage := make([]string, 3)
			if e := row.Outage; e != nil {
				outage = []string{number(e.Mean), number(e.Low), number(e.High)}
			}
			ofCase := []string{p.Label, row.Name, string(row.Kind), string(row.Scope), strconv.Itoa(row.Left), string(row.Survives), strconv.Itoa(row.Survived)}
			ending := append(row.damage.fields(), row.Violated, row.Why, row.Command)
			for _, site := range row.Sites {
				lines = append(lines, slices.Concat(ofCase, outage, []string{site.Site}, site.Get.fields(), site.Put.fields(), ending))
			}
		}
	}
	return result.CSV(lines...)
}

// fields returns the median and the share of failures for a CSV file. l may be nil.
func (l *Latency) fields() []string {
	switch {
	case l == nil:
		return []string{"", ""}
	case l.Failed == 1:
		return []string{"", "1"}
	}
	return []string{number(l.Median), number(l.Failed)}
}

func number(x float64) string { return strconv.FormatFloat(x, 'g', 6, 64) }
