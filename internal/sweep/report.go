package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/quote"
	"lightcone/sim"
)

// result summarizes the verdicts of the sweep.
func (w *Swept) result(hasDamage bool) []string {
	all, failed := w.Runs()
	points := len(w.Table.Points)
	text := fmt.Sprintf("%s at %s", document.Counting(all, "run"), document.Counting(points, "point"))
	if len(w.Table.Factors) > 0 {
		var of []string
		for _, f := range w.Table.Factors {
			of = append(of, fmt.Sprintf("%s (%s)", f.Name, document.Counting(len(f.Levels), "level")))
		}
		text += " of " + strings.Join(of, " by ")
	}
	if w.Sweep.Seeds().Count > 0 && w.found == nil { // with a precision, each point stops on its own
		text += ", all points with the same seeds"
	}
	verdicts := w.verdicts()
	switch {
	case failed > 0:
		text += fmt.Sprintf("; %s failed a check.", document.Counting(failed, "run"))
	case hasDamage:
		text += "; no run failed a check, since the checks allow this damage."
	case w.silent == 0 && !slices.ContainsFunc(verdicts, isUndecided):
		text += "; every run passed its checks."
	default:
		text += "; no run failed a check."
	}
	for _, v := range verdicts {
		if isUndecided(v) {
			text += fmt.Sprintf(" In %s, a check could not reach a verdict (undecided).", document.Counting(v.Runs, "run"))
		}
	}
	if w.onlySilent > 0 {
		text += fmt.Sprintf(" In %s, no client got a response (undecided).", document.Counting(w.onlySilent, "run"))
	}
	texts := []string{text}
	if n := len(w.Expectations); n > 0 {
		texts = append(texts, w.verdict())
	}
	return texts
}

func isUndecided(c runs.SummaryCount) bool { return c.Verdict == sim.Undecided.String() }

// verdict returns a sentence that says how many expected values agree with the measurements, how many differ, and so
// on.
func (w *Swept) verdict() string {
	count := map[sweepspec.Finding]int{}
	for _, e := range w.Expectations {
		count[e.Finding()]++
	}
	var parts []string
	for f := sweepspec.Agreed; f <= sweepspec.Contrary; f++ {
		if count[f] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", count[f], findingsOf(f, count[f])))
		}
	}
	return fmt.Sprintf("Of %s, %s.", document.Counting(len(w.Expectations), "expectation"), strings.Join(parts, ", "))
}

// findingsOf returns the text of f with its verb in the singular or plural ("agrees" or "agree") to match n.
func findingsOf(f sweepspec.Finding, n int) string {
	plurals := map[sweepspec.Finding]string{
		sweepspec.Agreed:    "agree",
		sweepspec.Explained: "differ as explained",
		sweepspec.Unshown:   "agree, though declared to differ",
		sweepspec.Contrary:  "differ",
	}
	if plural, ok := plurals[f]; ok && n != 1 {
		return plural
	}
	return f.String()
}

// AsExpected reports whether every expectation that could be decided came out as declared.
func (w *Swept) AsExpected() bool {
	for _, e := range w.Expectations {
		if f := e.Finding(); !f.AsExpected() && f != sweepspec.Undecidable {
			return false
		}
	}
	return true
}

// maxRows is the maximum number of rows in a report's table.
const maxRows = 400

// bounded truncates a table to maxRows, and names the file that has the rest.
func bounded(g *report.Grid, file string) *report.Grid {
	if n := len(g.Rows); n > maxRows {
		g.Rows = g.Rows[:maxRows]
		g.Caption = strings.TrimSpace(fmt.Sprintf("%s The first %d of %d rows; all are in %s.", g.Caption, maxRows, n, file))
	}
	return g
}

func (w *Swept) failureSection() report.Section {
	_, failed := w.Runs()
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "seed", Numeric: true}, report.Column{Name: "check"}, report.Column{Name: "detail"}, report.Column{Name: "replay with"})}
	for _, f := range w.Failures {
		g.Rows = append(g.Rows, append(w.factorCells(f.Point), report.Cell{Text: fmt.Sprint(f.Seed)}, report.Cell{Text: runs.CheckLabel(f.Check), Mark: report.Bad},
			report.Cell{Text: f.Detail}, report.Cell{Text: w.Sweep.Scenario.Catalog().Program() + " replay " + f.Repro}))
	}
	return report.Section{Heading: "Runs that failed", Table: g,
		Text: []string{fmt.Sprintf("%s failed. The table lists the first %d at each point, up to %d in total, and runs.csv has all of them. Their metrics are included in the results.",
			document.Counting(failed, "run"), failuresPerPoint, failuresInAll)}}
}

// againSection returns the report section that identifies the sweep and says how to repeat it.
func (w *Swept) againSection() report.Section {
	s := w.Sweep
	var events uint64
	var virtual float64
	for _, r := range w.Table.Rows {
		events += r.Events
		virtual += r.VirtualTime
	}
	g := &report.Grid{Columns: []report.Column{{Name: "sweep"}, {Name: "value"}}}
	for _, row := range [][2]string{
		{"seeds", s.Seeds().String()}, {"digest of all runs", w.Digest()}, {"events", fmt.Sprint(events)},
		{"virtual time", virtualTime(virtual)}, {"key", s.Key()}, {"version of lightcone", scenario.Version},
	} {
		g.Rows = append(g.Rows, []report.Cell{{Text: row[0]}, {Text: row[1]}})
	}
	return report.Section{Heading: "Repeating this sweep", Table: g, Code: s.Command(),
		Text: []string{"The same scenario, seeds and version give the same bytes, with any number of cores or shards. " +
			"Real code also needs the same source and toolchain."}}
}

func virtualTime(seconds float64) string {
	if seconds < 1e9 {
		return time.Duration(math.Round(seconds * 1e9)).String()
	}
	return report.Number(math.Round(seconds/3600)) + "h"
}

// Command returns the command line that repeats the sweep when it is run in the results directory.
func (s *Sweep) Command() string {
	words := []string{s.Scenario.Catalog().Program(), "sweep", StudyFile}
	if s.root().Rewritten != "" {
		return strings.Join(words, " ")
	}
	if s.Study != nil && string(s.Study.Scenario()) == s.Scenario.Source() {
		words[2] = s.Study.Name()
	}
	for _, set := range s.Scenario.SavedSet() {
		words = append(words, "--set", ShellQuoted(set))
	}
	return strings.Join(words, " ")
}

// ShellQuoted quotes an argument for a shell, if it needs quotes.
func ShellQuoted(s string) string { return quote.ShellUnlessPlain(s, "_.-:/+=,%") }

// StudyFile is the name of the scenario's copy in a sweep's results.
const StudyFile = "study.yaml"
