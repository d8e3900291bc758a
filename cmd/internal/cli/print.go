package cli

import (
	"fmt"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
)

// PrintGrid prints a report's table after an empty line, unless it is nil.
func (c *Env) PrintGrid(g *report.Grid) {
	if g != nil {
		fmt.Fprintln(c.Out)
		c.PrintTable(TableOf(g))
	}
}

// TableOf returns the texts of a report's table.
func TableOf(g *report.Grid) (t Table) {
	t.Row(prose.Strings(g.Columns, func(c report.Column) string { return c.Name })...)
	for _, row := range g.Rows {
		t.Row(prose.Strings(row, func(c report.Cell) string { return c.Text })...)
	}
	return t
}

// PrintFindings prints the findings about a system of services.
func (c *Env) PrintFindings(sentences []string) {
	if len(sentences) > 0 {
		fmt.Fprintln(c.Out)
	}
	for _, sentence := range sentences {
		fmt.Fprintln(c.Out, c.Wrapped(sentence))
	}
}

// NoteSuffix returns the suffix for a verdict that has caveats.
func NoteSuffix(notes []string) string {
	if len(notes) == 0 {
		return ""
	}
	return ", with a note"
}

// PrintNotes prints the caveats on the verdicts.
func (c *Env) PrintNotes(list []string) {
	for i, note := range list {
		if i == 0 {
			fmt.Fprintln(c.Out)
		}
		c.Say("note: %s", note)
	}
}

// PrintParagraphs prints each text, wrapped.
func (c *Env) PrintParagraphs(texts []string) {
	for _, text := range texts {
		fmt.Fprintln(c.Out, c.Wrapped(text))
	}
}

// ShownNotes holds the notes of a run or a sweep, by where they are printed.
type ShownNotes struct {
	caveats.Sorted
	Printed []string // what is printed of Others
	Hidden  int      // the number that only --verbose prints
}

// ChooseNotes shows all notes with verbose, and otherwise the few that change how the results read.
func ChooseNotes(notes []caveats.Note, verbose bool) ShownNotes {
	const maxWarnings = 3
	shown := ShownNotes{Sorted: caveats.Sort(notes)}
	shown.Printed = caveats.Texts(shown.Others)
	if !verbose {
		shown.Warnings = shown.Warnings[:min(len(shown.Warnings), maxWarnings)]
		shown.Printed = caveats.Brief(shown.Others)
	}
	shown.Hidden = len(notes) - len(shown.Explanations) - len(shown.Damage) - len(shown.Warnings) - len(shown.Printed)
	return shown
}

// PrintWarnings prints the notes that follow the figures, the most important first.
func (c *Env) PrintWarnings(notes ShownNotes) {
	c.PrintParagraphs(notes.Opening())
	for _, note := range notes.Printed {
		c.Say("note: %s", note)
	}
}

// Hint says what --verbose adds.
func (n ShownNotes) Hint() string {
	if n.Hidden == 0 {
		return "--verbose prints more"
	}
	return "--verbose prints " + prose.Count(n.Hidden, "more note")
}

// PrintFiles prints the names of the files that were written.
func (c *Env) PrintFiles(dir string, files []result.File) {
	fmt.Fprintf(c.Out, "files in %s: %s\n", dir, strings.Join(result.Names(files), " "))
}
