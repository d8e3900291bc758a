package sweep

import (
	"slices"
	"strings"

	"lightcone/experiments/report"
	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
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
	opening := w.opening(sorted)
	if w.answer != nil {
		opening.Text = slices.Insert(opening.Text, 0, w.answer.Line)
		opening.More = append(opening.More, bounded(w.goalGrid(), "summary.json"))
	}
	pictures := report.Section{Heading: "Plots"}
	for i, f := range figures {
		if i == 0 {
			opening.Figures = []report.Figure{f.Figure}
		} else {
			pictures.Figures = append(pictures.Figures, f.Figure)
		}
	}
	add(opening, true)
	dead := w.deadSection()
	add(dead, dead.Table != nil)
	failures := w.failureSection()
	failures.Text = append(failures.Text, caveats.Texts(sorted.Explanations)...)
	add(failures, len(w.Failures) > 0)
	add(report.Section{Heading: "Notes", Text: caveats.Texts(sorted.Others)}, len(sorted.Others) > 0)
	add(pictures, len(pictures.Figures) > 0)
	fold(w.measureSections()...)
	fold(report.Section{Heading: "Scenario", Text: slices.Concat(result.OverridesText(s.Set()), result.Sentences(w.Sweep.Derived())), Code: s.Source()})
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

// opening returns the first section of the report, without its plot.
func (w *Swept) opening(notes caveats.Sorted) report.Section {
	section := report.Section{Heading: "Result", Beside: true}
	c := w.comparison()
	setup := w.Sweep.setupLines()
	if c != nil {
		if faults, differ := w.caseFaults(); differ {
			setup = append(setup, "faults: "+faults)
		}
	}
	section.Text = slices.Concat(result.Sentences(setup), caveats.Labeled("Damage", notes.Damage), caveats.Labeled("Warning", notes.Warnings))
	if c == nil {
		section.Text = slices.Concat(section.Text, w.findings(), w.result())
		section.Table = w.overview()
		return section
	}
	section.Text = append(section.Text, strings.Join(slices.Concat(c.Conclusions, w.result()), " "))
	section.Table = c.grid()
	return section
}
