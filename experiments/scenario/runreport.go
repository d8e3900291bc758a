package scenario

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/render"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/exercise/given"
	"lightcone/sim"
)

// Report returns the run's report. It opens with the answer and one of the pictures found in files. The checks that
// passed, the other metrics, the scenario and how to replay the run are folded.
func (o *Outcome) Report(files []result.File) *report.Document {
	s := o.Plan.Scenario
	notes := caveats.Sort(o.ClassifiedNotes())
	verdict := o.Headline(result.VerdictLabel) + notes.Suffix(o.Overall() == sim.Pass)
	d := &report.Document{Title: fmt.Sprintf("%s, seed %d: %s", s.Name, o.Plan.Seed, verdict), Lead: s.lead()}
	if o.isMinimized() {
		d.Title += " (minimized run)"
	}
	add := func(section report.Section, there bool) {
		if there {
			d.Sections = append(d.Sections, section)
		}
	}
	fold := func(section report.Section, there bool) {
		section.Folded = true
		add(section, there)
	}
	figures := o.figures(files)
	opening := o.opening(notes)
	if len(figures) > 0 {
		opening.Figures = figures[:1]
		figures = figures[1:]
	}
	var rest report.Section
	if len(opening.Figures) > 0 && o.needsFullWidth(opening.Figures[0]) && len(opening.More) > 0 {
		opening.Beside = false
		rest.More = opening.More[1:]
		opening.More = opening.More[:1]
	}
	add(opening, true)
	add(rest, len(rest.More) > 0)
	summary := o.failureSummary()
	add(report.Section{Heading: "Failure summary", Code: summary}, summary != "")
	solution := o.ExerciseAnswer()
	add(render.Answer(solution), len(solution.Sentences) > 0)
	timestamps := o.Timestamps()
	add(render.Answer(timestamps), len(timestamps.Rows) > 0)
	setup := o.setupLines()
	add(report.Section{Heading: "Setup", Text: runreport.Sentences(setup)}, len(setup) > 0)
	add(report.Section{Heading: "Notes", Text: runreport.Sentences(caveats.Texts(notes.Others))}, len(notes.Others) > 0)
	add(report.Section{Heading: "Services", Text: o.Account.Findings, Table: o.Account.Table}, o.Account.Table != nil)
	add(report.Section{Heading: "Plots and diagrams", Figures: figures}, len(figures) > 0)
	fold(report.Section{Heading: "Verdicts", Table: runreport.VerdictGrid(o.ShownVerdicts())}, len(o.ShownVerdicts()) > 0)
	fold(report.Section{Heading: "Metrics", Text: runreport.MeasuresText(o.Listed()), Table: render.Metrics(o.Listed(), o.Covered)}, len(o.Measures) > 0)
	fold(render.Faults(o.Plan.hits.Text(o.Plan.Faults), o.Account.Losses, o.Plan.Named), len(o.Plan.Faults) > 0)
	fold(o.scenarioSection(), true)
	fold(o.runSection(), true)
	return d
}

// lead returns the sentence below a report's title. If the scenario has none, it names or describes the protocol.
func (s *Scenario) lead() string {
	switch p := s.Declaration(); {
	case s.About != "" || s.system != nil:
		return s.About
	case s.Name == p.Name && given.KeysOf(s.Params) == (given.Keys{}): // a starter, whose title has the name
		return p.About
	}
	return "Protocol: " + s.Protocol
}

// diagramShowsFailure reports whether the run has failed, and its space-time diagram is the best picture of that.
func (o *Outcome) diagramShowsFailure() bool {
	return Failed(o.Overall()) && o.Plan.Scenario.system == nil
}

// needsFullWidth reports whether a figure is a space-time diagram that would be cut off or too small next to the tables.
func (o *Outcome) needsFullWidth(f report.Figure) bool {
	const widestBeside = 1100 // pixels; a report scales a figure up to this width, and scrolls a wider one
	return f.Name == "trace" && (o.diagramShowsFailure() || svgWidth(f.SVG) > widestBeside)
}

// svgWidth returns the width in pixels of a space-time diagram, whose first attribute of that name is the root's.
func svgWidth(svg []byte) float64 {
	_, rest, _ := bytes.Cut(svg, []byte(` width="`))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	width, _ := strconv.ParseFloat(string(text), 64) // 0 if there is none
	return width
}

// hasEmptyDiagram reports whether the space-time diagram has no messages, no failure and no given events to show.
func (o *Outcome) hasEmptyDiagram() bool {
	s := o.Plan.Scenario
	return o.Result.Stats.Sent == 0 && !Failed(o.Overall()) && s.system == nil && given.KeysOf(s.Params) == (given.Keys{})
}

// opening returns the first section of the report, without its picture.
func (o *Outcome) opening(notes caveats.Sorted) report.Section {
	v := o.Overview()
	section := report.Section{Beside: true}
	section.Text = runreport.Sentences(slices.Concat(notes.Opening(), caveats.Labeled("note", notes.Explanations)))
	if o.Plan.Scenario.system == nil { // the findings are a study's answer; those of a system have their own section
		section.Text = slices.Concat(o.Account.Findings, section.Text)
	}
	failed := slices.DeleteFunc(slices.Clone(o.Verdicts), func(v result.Verdict) bool { return !Failed(v.Verdict) })
	if len(failed) > 0 {
		section.More = append(section.More, runreport.VerdictGrid(failed))
	}
	if v.Requests != nil {
		section.More = append(section.More, render.Texts(v.Requests))
	}
	if len(v.Metrics) > 0 {
		section.More = append(section.More, render.Leading(v.Metrics, v.Details, o.Covered))
	}
	return section
}

// figures returns the pictures among the files, starting with the one that best shows the answer.
func (o *Outcome) figures(files []result.File) []report.Figure {
	figures := slices.Concat(o.Account.Figures, slices.DeleteFunc(runreport.RunFigures(files), func(f report.Figure) bool {
		return slices.ContainsFunc(o.Account.Figures, func(own report.Figure) bool { return own.Name == f.Name })
	}))
	// Any other picture is a study's or a system's own, and comes before these.
	general := []string{"clock-skew", "load", "lanes", "trace", "outages"}
	const shortRun = 300 // events
	switch s := o.Plan.Scenario; {
	case o.Result.Events <= shortRun && s.availability().Works == "":
		general = []string{"clock-skew", "trace", "load", "lanes", "outages"}
	case o.Served != nil:
		general = []string{"load", "lanes", "clock-skew", "trace", "outages"}
	}
	rank := func(f report.Figure) int {
		if f.Name == "trace" && o.diagramShowsFailure() {
			return -2
		}
		return slices.Index(general, f.Name)
	}
	const fewestOutages = 3 // for a distribution
	if o.Served != nil && len(o.Served.Outages) < fewestOutages {
		figures = slices.DeleteFunc(figures, func(f report.Figure) bool { return f.Name == "outages" })
	}
	if o.hasEmptyDiagram() {
		figures = slices.DeleteFunc(figures, func(f report.Figure) bool { return f.Name == "trace" })
	}
	if len(figures) == 0 {
		return nil
	}
	best := slices.MinFunc(figures, func(a, b report.Figure) int { return rank(a) - rank(b) })
	others := slices.DeleteFunc(figures, func(f report.Figure) bool { return f.Name == best.Name })
	return append([]report.Figure{best}, others...)
}

// scenarioSection returns the report section with the scenario as it was written.
func (o *Outcome) scenarioSection() report.Section {
	s := o.Plan.Scenario
	text := slices.Concat(runreport.OverridesText(s.SavedSet()), runreport.Sentences(s.Derived()))
	if o.Plan.isEdited() {
		text = append(text, "The run was derived from this scenario, but has its own faults. Only repro.json repeats it.")
	}
	return report.Section{Heading: "Scenario", Text: text, Code: s.Source()}
}

// runSection returns the report section that identifies the run and says how to replay it.
func (o *Outcome) runSection() report.Section {
	g := &report.Grid{Columns: []report.Column{{Name: "run"}, {Name: "value"}}}
	for _, row := range [][2]string{
		{"seed", fmt.Sprint(o.Plan.Seed)}, {"digest", Hex(o.Result.Digest)}, {"handler calls and faults", fmt.Sprint(o.Result.Events)},
		{"virtual time", time.Duration(o.Result.Now).String()}, {"version of lightcone", Version},
	} {
		g.Rows = append(g.Rows, []report.Cell{{Text: row[0]}, {Text: row[1]}})
	}
	text := []string{"The same scenario, seed and version give the same events; real code also needs the same source and toolchain. Replay checks the digest."}
	if o.Plan.Full {
		text = append(text, "The study's additional runs were made at full size (--full); a replay makes them at the default size.")
	}
	return report.Section{Heading: "Replaying this run", Text: text, Table: g, Code: o.Plan.Scenario.catalog.Program() + " replay repro.json"}
}
