package command

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
)

// searchLines is the most that a search prints by default, with its heading.
const searchLines = 12

// searched prints the results of a search.
func (c *command) searched(out string, s *sweep.Summary, verbose bool) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	notes := cli.ChooseNotes(caveats.Stored(s.ClassifiedNotes, s.Notes), verbose)
	var text searchText
	text.setup = c.LinesOf(func(e *cli.Env) { e.PrintSetup(s.Setup, s.Brief.Choices, verbose) })
	text.answer = c.LinesOf(func(e *cli.Env) { printLimits(e, s) })
	if s.Search.Table != nil {
		text.table = cli.Table{Rows: s.Search.Table, Labels: 2}.Fitted(c.Width())
	}
	// The search's own notes say why a bracket is wide. The warnings of the runs are mostly about values far from the limit.
	asNote := func(note string) string { return "note: " + note }
	urgent := slices.Concat(prose.Strings(s.Search.Notes, asNote), notes.Opening())
	text.urgent = len(urgent)
	for _, note := range slices.Concat(urgent, prose.Strings(notes.Printed, asNote)) {
		text.notes = append(text.notes, strings.Split(c.Wrapped(note), "\n"))
	}
	if verbose {
		c.printLines(text.setup, text.answer, text.table)
		c.allTables(paint, s)
		c.sweptFailures(paint, out, s, notes)
		fmt.Fprintln(c.Out)
		c.PrintWarnings(notes)
		c.sweptFooter(paint, out, s, notes, verbose)
		return
	}

	footer := []string{fmt.Sprintf("%s: %s  digest %s", prose.Count(s.Runs, "run"), counted(paint, overallVerdicts(s)), s.Digest)}
	if n := len(s.Expectations); n > 0 {
		footer[0] += fmt.Sprintf("  %d of %d as expected", s.AsExpected, n)
	}
	if line := firstDisagreement(s); line != "" { // it sets the exit code, whatever the goals say
		footer = append(footer, strings.Split(c.Wrapped(line), "\n")...)
	}
	if len(s.Failures) > 0 && !onlyFaultsHadNoEffect(s) {
		footer = append(footer, "replay: "+c.CommandOn("replay", filepath.Join(out, s.Failures[0].Repro)))
	}
	const headingAndPath = 2
	all := len(text.notes)
	text.fit(searchLines - headingAndPath - len(footer))
	notes.Hidden += all - len(text.notes)
	if notes.Hidden > 0 {
		footer[0] += "  (" + notes.Hint() + ")"
	}
	c.printLines(text.lines(), footer)
	c.PrintOpen(filepath.Join(out, "report.html"), "")
}

// firstDisagreement describes the first result that is known to disagree with the section expect, or returns "".
func firstDisagreement(s *sweep.Summary) string {
	for _, st := range statisticsOf(s) {
		for _, e := range s.Expectations {
			if st.has(e) && e.Agrees != nil && !asExpected(e) {
				return fmt.Sprintf("not as expected: %s is %s at %s; expected %s", st.title(), st.unit.Value(e.Measured), e.Point, expectedText(e, st.unit))
			}
		}
	}
	return ""
}

// searchText holds the lines of a search's output between its heading and its footer.
type searchText struct {
	setup, answer, table []string
	notes                [][]string // the most important first
	urgent               int        // how many of the notes matter more than the table
}

func (t *searchText) lines() []string {
	return slices.Concat(t.setup, t.answer, t.table, slices.Concat(t.notes...))
}

// fit leaves out the least important parts until the text has at most so many lines. The report has them all.
func (t *searchText) fit(room int) {
	excess := func() int { return len(t.lines()) - room }
	keepNotes := func(least int) {
		for excess() > 0 && len(t.notes) > least {
			t.notes = t.notes[:len(t.notes)-1]
		}
	}
	all := t.notes
	keepNotes(min(t.urgent, 2))
	if excess() > 0 {
		t.table = nil
		t.notes = all // they may fit without the table
	}
	keepNotes(1)
	t.setup = shortened(t.setup, max(len(t.setup)-excess(), 1))
	keepNotes(0)
	t.answer = shortened(t.answer, len(t.answer)-excess())
}

// printLimits prints the answer of a search: a sentence, or a row for each level of the other factors.
func printLimits(e *cli.Env, s *sweep.Summary) {
	if len(s.Search.Series) == 1 {
		e.PrintAnswer(s.Goal.Line)
		return
	}
	e.PrintAnswer(s.Search.Lead + ":")
	t := cli.Table{Labels: 2}
	for _, series := range s.Search.Series {
		t.Row(series.Label, series.Answer)
	}
	e.PrintTable(t)
}

// shortened returns at most n lines of a text. If there are more, the last line says where to find them.
func shortened(lines []string, n int) []string {
	if len(lines) <= n {
		return lines
	}
	return append(slices.Clone(lines[:n-1]), "... (--verbose prints the rest)")
}

func (c *command) printLines(parts ...[]string) {
	if lines := slices.Concat(parts...); len(lines) > 0 {
		fmt.Fprintln(c.Out, strings.Join(lines, "\n"))
	}
}
