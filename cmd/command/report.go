package command

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"lightcone/experiments/report"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// account prints a row for each service.
func (c *command) account(a *scenario.Account) {
	if a.Table == nil {
		return
	}
	t := table{make([][]string, 1+len(a.Table.Rows))}
	for i, column := range a.Table.Columns {
		t.rows[0] = append(t.rows[0], column.Name)
		for r, row := range a.Table.Rows {
			t.rows[r+1] = append(t.rows[r+1], row[i].Text)
		}
	}
	fmt.Fprintln(c.out)
	t.print(c.out)
}

// findings prints the findings about a system of services.
func (c *command) findings(sentences []string) {
	if len(sentences) > 0 {
		fmt.Fprintln(c.out)
	}
	for _, sentence := range sentences {
		fmt.Fprintln(c.out, wrapped(sentence))
	}
}

// recorded prints which part of the run the trace holds, unless it holds all of it.
func (c *command) recorded(t *trace.Trace) {
	if t == nil || t.Header.LeftBefore+t.Header.LeftAfter == 0 {
		return
	}
	events, left := t.Whole(), t.Header.LeftBefore+t.Header.LeftAfter
	switch {
	case len(events) == 0:
		fmt.Fprintf(c.out, "the trace omits %d records (trace.events)\n", left)
	case t.Header.LeftBefore == 0:
		fmt.Fprintf(c.out, "the trace holds the first %d records (an event has several) and omits %d after %v, except faults and role changes (raise trace.events, or use %s trace --from)\n",
			len(events), left, events[len(events)-1].Time, c.again)
	default:
		fmt.Fprintf(c.out, "the trace holds %d records from %v to %v and omits %d (raise trace.events, or use %s trace --from)\n",
			len(events), events[0].Time, events[len(events)-1].Time, left, c.again)
	}
}

// reserved returns the suffix for a verdict that has caveats.
func reserved(notes []string) string {
	if len(notes) == 0 {
		return ""
	}
	return ", with a note"
}

// notes prints the caveats on the verdicts.
func (c *command) notes(list []string) {
	for i, note := range list {
		if i == 0 {
			fmt.Fprintln(c.out)
		}
		fmt.Fprintf(c.out, "note: %s\n", note)
	}
}

// paragraphs prints each text, wrapped.
func (c *command) paragraphs(texts []string) {
	for _, text := range texts {
		fmt.Fprintln(c.out, wrapped(text))
	}
}

// shownNotes holds the notes of a run or a sweep, by where they are printed.
type shownNotes struct {
	caveats.Sorted
	others []string // what is printed of Others
	hidden int      // the number that only --verbose prints
}

// chooseNotes shows all notes with verbose, and otherwise the few that change how the results read.
func chooseNotes(notes []caveats.Note, verbose bool) shownNotes {
	const mostWarnings = 3
	shown := shownNotes{Sorted: caveats.Sort(notes)}
	shown.others = caveats.Texts(shown.Others)
	if !verbose {
		shown.Warnings = shown.Warnings[:min(len(shown.Warnings), mostWarnings)]
		shown.others = caveats.Brief(shown.Others)
	}
	shown.hidden = len(notes) - len(shown.Explanations) - len(shown.Damage) - len(shown.Warnings) - len(shown.others)
	return shown
}

// where prints the names of the files that were written.
func (c *command) where(dir string, files []result.File) {
	fmt.Fprintf(c.out, "files in %s: %s\n", dir, strings.Join(result.Names(files), " "))
}

// number formats a value with up to five significant digits. It returns "" for NaN.
func number(f float64) string { return report.Number(f) }

// interval formats a metric's confidence interval. It returns "" if the interval is unknown or has no width.
func interval(m result.Measure) string { return report.Range(m.Low, m.High) }

// table lays out text in columns. If a row's last cell has several lines, the rest are printed below the row.
type table struct{ rows [][]string }

func (t *table) row(cells ...string) { t.rows = append(t.rows, cells) }

// trim removes the columns that have nothing but a heading.
func (t *table) trim() {
	for i := len(t.rows[0]) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(t.rows[1:], func(row []string) bool { return i < len(row) && row[i] != "" }) {
			for r := range t.rows {
				t.rows[r] = slices.Delete(t.rows[r], i, i+1)
			}
		}
	}
}

// print aligns the columns, indented by two spaces, with no spaces at the ends of lines.
func (t *table) print(w io.Writer) {
	var widths []int
	for _, row := range t.rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			first, _, _ := strings.Cut(cell, "\n")
			widths[i] = max(widths[i], width(first))
		}
	}
	for _, row := range t.rows {
		var b strings.Builder
		for i, cell := range row {
			first, more, _ := strings.Cut(cell, "\n")
			if widths[i] > 0 {
				b.WriteString("  " + first + strings.Repeat(" ", widths[i]-width(first)))
			}
			if more != "" {
				b.WriteString("\n    " + strings.ReplaceAll(strings.TrimRight(more, "\n"), "\n", "\n    "))
			}
		}
		fmt.Fprintln(w, strings.TrimRight(b.String(), " "))
	}
}

// lines returns the lines that print writes.
func (t *table) lines() []string {
	var b strings.Builder
	t.print(&b)
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

// width returns the printed width of a cell, ignoring color codes.
func width(cell string) int {
	for strings.Contains(cell, "\x1b[") {
		from := strings.Index(cell, "\x1b[")
		cell = cell[:from] + cell[from+strings.IndexByte(cell[from:], 'm')+1:]
	}
	return utf8.RuneCountInString(cell)
}

// painter colors text. A false painter leaves text unchanged.
type painter bool

func (p painter) paint(code, text string) string {
	if !p {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// ANSI color codes. Color never carries information that the text lacks.
const (
	green  = "32"
	yellow = "33"
	red    = "31"
)

func (p painter) verdict(v sim.Verdict) string {
	switch exitCode(v) {
	case exitPass:
		return p.paint(green, result.VerdictLabel(v))
	case exitUndecided:
		return p.paint(yellow, v.String())
	}
	return p.paint(red, result.VerdictLabel(v))
}

func (p painter) agreement(a result.Agreement) string {
	switch a {
	case result.Agrees:
		return p.paint(green, "agrees")
	case result.Differs:
		return p.paint(red, "differs")
	}
	return ""
}

// colors reports whether to color output to w. It does so only on a terminal, and never if NO_COLOR (no-color.org) is set or
// TERM is dumb.
func colors(w io.Writer) bool {
	if os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb" {
		return false
	}
	return terminal(w)
}

// terminal reports whether w is a terminal.
func terminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
