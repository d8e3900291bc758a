package tolerance

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
	"lightcone/sim/simtest"
)

// ReportFile is the name of the report.
const ReportFile = "report.html"

// Results is the content of summary.json.
type Results struct {
	Format   string     `json:"format"`
	Set      []string   `json:"set,omitempty"`
	Subjects []*Subject `json:"protocols"`
	Files    []string   `json:"files,omitempty"` // only on standard output
}

// Add appends a subject, and numbers it if its name is taken.
func (r *Results) Add(s *Subject) {
	name := s.Name
	for n := 2; slices.Contains(r.Names(), s.Name); n++ {
		s.Name = fmt.Sprint(name, "-", n)
	}
	r.Subjects = append(r.Subjects, s)
}

// Names returns the names of the subjects.
func (r *Results) Names() []string {
	return prose.Strings(r.Subjects, func(s *Subject) string { return s.Name })
}

// The values of simtest.ToleranceCell.Verdict, besides "n/a".
const (
	OK        = "ok"
	Fails     = "fails"
	Undecided = "undecided"
)

var marks = map[string]report.Mark{OK: report.Good, Fails: report.Bad, Undecided: report.Doubt}

// Cell is a cell with its place in the table.
type Cell struct {
	simtest.ToleranceCell
	Fault, Column string
}

func cellsOf(row simtest.ToleranceRow) []Cell {
	return []Cell{{row.Safety, row.Fault, "safety"}, {row.Liveness, row.Fault, "liveness"}, {row.Lasting, row.Fault, lastingColumn}}
}

// Cells returns the cells with some verdict. It omits a cell for lasting faults that only repeats its neighbor.
func (s *Subject) Cells(verdict string) (cells []Cell) {
	for _, row := range s.Rows {
		if row.Lasting.String() == row.Liveness.String() && row.Lasting.Summary == row.Liveness.Summary {
			row.Lasting = simtest.ToleranceCell{}
		}
		cells = append(cells, cellsOf(row)...)
	}
	return slices.DeleteFunc(cells, func(c Cell) bool { return c.Verdict != verdict })
}

// Heading names a cell of the subject.
func (s *Subject) Heading(c Cell) string {
	column := c.Column
	if column == lastingColumn {
		column = "liveness " + lastingHeading
	}
	return fmt.Sprintf("%s, %s: %s", s.Name, c.Fault, column)
}

const (
	lastingColumn  = "lasting"
	lastingHeading = "while a minority stays faulty"
)

// Legend explains the words of a table with several subjects.
const Legend = "live: makes progress after the faults; under partitions, crash-stop, omissions and lies, also while a minority stays faulty. " +
	"ONLY RECOVERS: makes progress after the faults, but not while they last. recovers: progress while they last is undecided."

// Table returns the table of a single subject, or the verdicts of several side by side.
func (r *Results) Table() *report.Grid {
	if len(r.Subjects) == 1 {
		return r.Subjects[0].table()
	}
	g := &report.Grid{Columns: []report.Column{{Name: "fault"}}}
	for _, row := range r.Subjects[0].Rows {
		g.Rows = append(g.Rows, []report.Cell{{Text: row.Fault}})
	}
	for _, s := range r.Subjects {
		g.Columns = append(g.Columns, report.Column{Name: s.Name})
		for i, row := range s.Rows {
			g.Rows[i] = append(g.Rows[i], bothVerdicts(row))
		}
	}
	return g
}

var (
	safetyWords   = map[string]string{OK: "safe", Fails: "UNSAFE", Undecided: "safety undecided"}
	livenessWords = map[string]string{OK: "live", Fails: "NOT LIVE", Undecided: "liveness undecided"}
	lastingWords  = map[string]string{Fails: "ONLY RECOVERS", Undecided: "recovers"}
)

func bothVerdicts(row simtest.ToleranceRow) report.Cell {
	liveness := livenessWords[row.Liveness.Verdict]
	if word, ok := lastingWords[row.Lasting.Verdict]; ok && row.Liveness.Verdict == OK {
		liveness = word
	}
	text := strings.Trim(safetyWords[row.Safety.Verdict]+", "+liveness, ", ")
	for _, verdict := range []string{Fails, Undecided, OK} {
		if row.Safety.Verdict == verdict || row.Liveness.Verdict == verdict || row.Lasting.Verdict == verdict {
			return report.Cell{Text: text, Mark: marks[verdict]}
		}
	}
	return report.Cell{Text: "n/a"}
}

func (s *Subject) table() *report.Grid {
	g := &report.Grid{Columns: []report.Column{{Name: "fault"}, {Name: "safety"}, {Name: "liveness after the faults"}, {Name: lastingHeading}}}
	for _, row := range s.Rows {
		cells := []report.Cell{{Text: row.Fault}}
		for _, c := range cellsOf(row) {
			text := c.String()
			if c.Verdict == Undecided { // the reason may be long, so it is among the remarks
				text = Undecided
			}
			cells = append(cells, report.Cell{Text: text, Mark: marks[c.Verdict]})
		}
		g.Rows = append(g.Rows, cells)
	}
	return g
}

// Remarks returns the paragraphs between a subject's table and its options.
func (s *Subject) Remarks() []string {
	var reasons []string
	faults := map[string][]string{}
	for _, c := range s.Cells(Undecided) {
		if faults[c.Reason] == nil {
			reasons = append(reasons, c.Reason)
		}
		faults[c.Reason] = append(faults[c.Reason], c.Fault)
	}
	remarks := []string{s.Setup + " " + s.Bounds}
	for _, reason := range reasons {
		remarks = append(remarks, fmt.Sprintf("Undecided with %s: %s.", prose.Few(slices.Compact(faults[reason]), 4), reason))
	}
	remarks = append(remarks, s.Notes...)
	if s.Options == nil {
		return append(remarks, fmt.Sprintf("No options were found with which %s passes a hunt.", s.Name))
	}
	return append(remarks, fmt.Sprintf("%s passed %s with these options; a hunt with more Events may still fail:", s.Name, prose.Count(s.Runs, "run")))
}

// ResultFiles returns the report, the summary, a diagram of each failure, and the manifest.
func (r *Results) ResultFiles() ([]result.File, error) {
	d := &report.Document{
		Title: "Fault tolerance of " + prose.And(r.Names()),
		Lead: "Each row adds one kind of fault to a timely, reliable network. Safety is checked after every event, " +
			"and liveness both after the faults and while a minority stays faulty. A pass is evidence, not proof.",
		Sections: []report.Section{{Heading: "Verdicts", Table: r.Table()}},
	}
	if len(r.Subjects) > 1 {
		d.Sections[0].Text = []string{Legend}
	}
	var files []result.File
	for _, s := range r.Subjects {
		if len(r.Subjects) > 1 {
			d.Sections = append(d.Sections, report.Section{Heading: s.Name, Table: s.table()})
		}
		d.Sections = append(d.Sections, report.Section{Text: s.Remarks(), Code: s.Source})
		for _, c := range s.Cells(Fails) {
			section, diagram, err := s.failure(c)
			if err != nil {
				return nil, err
			}
			d.Sections = append(d.Sections, section)
			files = append(files, diagram)
		}
	}
	files = append(files, result.File{Name: ReportFile, Data: d.HTML()}, result.File{Name: "summary.json", Data: result.Indented(r)})
	manifest := result.Manifest{
		Format:   r.Format,
		Version:  scenario.Version,
		Scenario: strings.Join(r.Names(), " "),
		Set:      append([]string{}, r.Set...),
		Files:    result.Listing(files),
	}
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(manifest)}), nil
}

// failure returns the section of the report for a cell that fails, and its interactive diagram.
func (s *Subject) failure(c Cell) (report.Section, result.File, error) {
	var svg, page bytes.Buffer
	err := errors.Join(c.WriteDiagram(&svg, "svg"), c.WriteDiagram(&page, "html"))
	name := strings.Join([]string{s.Name, strings.ReplaceAll(c.Fault, " ", "-"), c.Column}, "-")
	figure := report.Figure{Name: name, Caption: fmt.Sprintf("The minimized run. To explore it, open %s.html.", name), SVG: svg.Bytes()}
	section := report.Section{Heading: s.Heading(c), Figures: []report.Figure{figure}, Code: c.Summary}
	return section, result.File{Name: name + ".html", Data: page.Bytes()}, err
}
