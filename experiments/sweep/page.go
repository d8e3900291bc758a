package sweep

import (
	"lightcone/experiments/report"
	"lightcone/experiments/result"
)

// document returns the sweep's report: the question, any warning, the findings, the notes, the plots, a section for each metric, the failed
// runs, the scenario, and how to repeat the sweep.
func (w *Swept) document(figures []illustration, notes []string) *report.Document {
	s := w.Sweep.Scenario
	d := &report.Document{Title: s.Name, Lead: s.About}
	add := func(section report.Section, there bool) {
		if there {
			d.Sections = append(d.Sections, section)
		}
	}
	add(w.deadSection(), len(w.dead) > 0)
	add(report.Section{Heading: "Result", Text: w.result(), Table: w.overview()}, true)
	add(report.Section{Heading: "Notes", Text: notes}, len(notes) > 0)
	pictures := report.Section{Heading: "Plots"}
	for _, f := range figures {
		pictures.Figures = append(pictures.Figures, f.Figure)
	}
	add(pictures, len(figures) > 0)
	d.Sections = append(d.Sections, w.measureSections()...)
	add(w.failureSection(), len(w.Failures) > 0)
	add(report.Section{Heading: "Scenario", Text: result.OverridesText(s.Set()), Code: s.Source()}, true)
	add(w.againSection(), true)
	return d
}
