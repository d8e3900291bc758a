package cli

import (
	"fmt"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
)

// PrintAccount prints a row for each service.
func (c *Env) PrintAccount(a *scenario.Account) {
	if a.Table == nil {
		return
	}
	t := Table{make([][]string, 1+len(a.Table.Rows))}
	for i, column := range a.Table.Columns {
		t.Rows[0] = append(t.Rows[0], column.Name)
		for r, row := range a.Table.Rows {
			t.Rows[r+1] = append(t.Rows[r+1], row[i].Text)
		}
	}
	fmt.Fprintln(c.Out)
	t.Print(c.Out)
}

// PrintFindings prints the findings about a system of services.
func (c *Env) PrintFindings(sentences []string) {
	if len(sentences) > 0 {
		fmt.Fprintln(c.Out)
	}
	for _, sentence := range sentences {
		fmt.Fprintln(c.Out, Wrapped(sentence))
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
		fmt.Fprintf(c.Out, "note: %s\n", note)
	}
}

// PrintParagraphs prints each text, wrapped.
func (c *Env) PrintParagraphs(texts []string) {
	for _, text := range texts {
		fmt.Fprintln(c.Out, Wrapped(text))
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
	const mostWarnings = 3
	shown := ShownNotes{Sorted: caveats.Sort(notes)}
	shown.Printed = caveats.Texts(shown.Others)
	if !verbose {
		shown.Warnings = shown.Warnings[:min(len(shown.Warnings), mostWarnings)]
		shown.Printed = caveats.Brief(shown.Others)
	}
	shown.Hidden = len(notes) - len(shown.Explanations) - len(shown.Damage) - len(shown.Warnings) - len(shown.Printed)
	return shown
}

// PrintFiles prints the names of the files that were written.
func (c *Env) PrintFiles(dir string, files []result.File) {
	fmt.Fprintf(c.Out, "files in %s: %s\n", dir, strings.Join(result.Names(files), " "))
}
