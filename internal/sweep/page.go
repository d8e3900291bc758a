package sweep

import (
	"slices"
	"strings"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
)

// document returns the sweep's report. It opens with the answer and the first plot. The tables of the metrics, the
// scenario and how to repeat the sweep are folded.
func (w *Swept) document(figures []illustration, notes []caveats.Note) *report.Document {
	s := w.Sweep.Scenario
	d := &report.Document{Title: s.Name, Lead: w.Sweep.lead()}
	add := func(section report.Section, there bool) {
		if there {
			d.Sections = append(d.Sections, section)
		}
	}
	fold := func(sections ...report.Section) {
		for _, section := range sections {
			section.Folded = true
			add(section, true)
		}
	}
	sorted := caveats.Sort(slices.Concat(w.deadWarnings(), notes))
	comparison := w.comparison()
	opening := w.opening(comparison, sorted)
	if w.answer != nil {
		opening.Text = slices.Insert(opening.Text, 0, w.answer.Line)
		opening.More = append(opening.More, bounded(w.goalGrid(), "summary.json"))
	}
	plots := report.Section{Heading: "Plots"}
	for i, f := range figures {
		if i == 0 || f.Name == waitsFigureName { // the outages alone do not show what clients suffer
			opening.Figures = append(opening.Figures, f.Figure)
		} else {
			plots.Figures = append(plots.Figures, f.Figure)
		}
	}
	add(opening, true)
	if comparison != nil && comparison.outages != "" {
		add(report.Section{Heading: "Rankings", Text: comparison.rankings}, len(comparison.rankings) > 0)
	}
	setup := w.Sweep.setupLines()
	if comparison != nil {
		if faults, differ := w.caseFaults(); differ {
			setup = append(setup, "faults: "+faults)
		}
	}
	add(report.Section{Heading: "Setup", Text: runreport.Sentences(setup)}, len(setup) > 0)
	dead := w.deadSection()
	add(dead, dead.Table != nil)
	failures := w.failureSection()
	failures.Text = append(failures.Text, caveats.Texts(sorted.Explanations)...)
	add(failures, len(w.Failures) > 0)
	add(report.Section{Heading: "Notes", Text: caveats.Texts(sorted.Others)}, len(sorted.Others) > 0)
	add(plots, len(plots.Figures) > 0)
	if w.studyAnswer() != "" { // it has taken the place of the findings
		fold(report.Section{Heading: "Findings", Text: w.findings()})
	}
	fold(w.measureSections()...)
	fold(report.Section{Heading: "Scenario", Text: slices.Concat(runreport.OverridesText(s.SavedSet()), runreport.Sentences(w.Sweep.Derived())), Code: s.Source()})
	fold(w.againSection())
	return d
}

// lead returns the sentence below the report's title. If the scenario has none, it names the protocol of all points.
func (s *Sweep) lead() string {
	c := s.Scenario
	if c.About != "" || c.System() != nil {
		return c.About
	}
	for _, f := range c.Vary {
		if f.Cases || f.Name == "protocol" {
			return ""
		}
	}
	return "Protocol: " + c.Protocol
}

// opening returns the first section of the report, without its plot. c is nil unless the sweep is a comparison.
func (w *Swept) opening(c *Comparison, notes caveats.Sorted) report.Section {
	section := report.Section{Heading: "Result", Beside: true}
	switch answer := w.studyAnswer(); {
	case answer != "":
		section.Text = slices.Concat([]string{answer}, w.brief(c).Caveats, w.result(len(notes.Damage) > 0))
	case c == nil:
		section.Text = slices.Concat(w.findings(), w.result(len(notes.Damage) > 0))
		section.Table = w.overview()
	case c.outages != "":
		section.Text = []string{c.answer, strings.Join(slices.Concat(c.limits(), w.result(len(notes.Damage) > 0)), " ")}
		section.Table = c.grid()
	default:
		section.Text = []string{strings.Join(slices.Concat(c.Conclusions, w.result(len(notes.Damage) > 0)), " ")}
		section.Table = c.grid()
	}
	warnings := slices.Concat(caveats.Labeled("Damage", notes.Damage), caveats.Labeled("Warning", notes.Warnings))
	section.Text = slices.Insert(section.Text, 1, warnings...)
	return section
}
