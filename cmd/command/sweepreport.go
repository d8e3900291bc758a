package command

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	tables "lightcone/experiments/runs"
	"lightcone/experiments/sweep"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// Limits on the default output of a sweep. --verbose and the files have everything.
const (
	screenLines   = 50 // failures and the first table are never left out to meet this
	maxStatistics = 6  // tables
	maxPoints     = 40 // rows per table
	shortGrid     = 15 // the lines of a grid that may precede the sentences
)

// swept prints the results of a sweep: any warnings, its findings, as many tables as fit on a screen, and the runs that failed.
func (c *command) swept(out string, s *sweep.Summary, verbose bool) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	sentences := s.Findings
	if !verbose && s.BriefFindings != nil {
		sentences = s.BriefFindings
	}
	notes := cli.ChooseNotes(caveats.Stored(s.ClassifiedNotes, s.Notes), verbose)
	findings := c.captured(func(c *command) { c.PrintFindings(sentences) })
	overview := c.captured(func(c *command) { c.overview(s.Overview) })
	failures := c.captured(func(c *command) { c.sweptFailures(paint, out, s, notes) })
	foot := c.captured(func(c *command) { c.sweptFooter(paint, out, s, notes, verbose) })
	opening := c.captured(func(c *command) {
		if s.Goal != nil {
			fmt.Fprintln(c.Out, cli.Wrapped(s.Goal.Line))
		}
		for _, line := range s.Setup {
			fmt.Fprintln(c.Out, cli.Wrapped(line))
		}
		c.PrintParagraphs(notes.Opening())
	})
	fmt.Fprint(c.Out, opening)
	if s.Comparison != nil {
		c.overview(narrowed(s.Comparison.Table))
		c.PrintFindings(s.Comparison.Conclusions)
	}
	if s.Comparison != nil && !verbose {
		fmt.Fprint(c.Out, failures, foot)
		return
	}
	if verbose {
		fmt.Fprint(c.Out, findings, overview)
		for _, st := range statisticsOf(s) {
			c.statistic(paint, s, st, len(s.Points)+len(s.Expectations))
		}
		fmt.Fprint(c.Out, failures, foot)
		return
	}

	const headLines = 2 // the name of the sweep, and the line that says that it was not run again
	const restLines = 2 // the list of the other metrics
	room := screenLines - headLines - restLines - lineCount(opening+findings+overview+failures+foot)
	brief := c.briefTables(paint, s, room)
	if brief.isGrid && lineCount(brief.first) <= shortGrid { // it shows the curves in fewer lines than sentences can
		fmt.Fprint(c.Out, brief.first, findings, overview, brief.others)
	} else {
		fmt.Fprint(c.Out, findings, overview, brief.first, brief.others)
	}
	c.otherMetrics(s, brief.shown)
	fmt.Fprint(c.Out, failures, foot)
}

// narrowed wraps the cells of a table that is too wide for the screen, except those of its first column.
func narrowed(rows [][]string) (wrappedRows [][]string) {
	const gap, narrowest = 2, 16
	widths := make([]int, len(rows[0]))
	total := 0
	for column := range widths {
		for _, row := range rows {
			widths[column] = max(widths[column], cli.Width(row[column]))
		}
		total += gap + widths[column]
	}
	if total <= cli.LineWidth {
		return rows
	}
	limit := max(narrowest, (cli.LineWidth-gap-widths[0])/(len(widths)-1)-gap)
	for _, row := range rows {
		lines := [][]string{make([]string, len(row))}
		lines[0][0] = row[0]
		for column := 1; column < len(row); column++ {
			for i, text := range prose.Wrap(row[column], "", prose.AtMost(limit)) {
				if i == len(lines) {
					lines = append(lines, make([]string, len(row)))
				}
				lines[i][column] = text
			}
		}
		wrappedRows = append(wrappedRows, lines...)
	}
	return wrappedRows
}

// lineCount returns the number of lines of a text.
func lineCount(text string) int { return strings.Count(text, "\n") }

// otherMetrics names the metrics that have no table.
func (c *command) otherMetrics(s *sweep.Summary, shown []statistic) {
	var names []string
	for _, st := range statisticsOf(s) {
		name := tables.MetricLabel(st.metric.Name)
		isShown := slices.ContainsFunc(shown, func(other statistic) bool { return other.metric == st.metric })
		if !isShown && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(c.Out, "\n%s\n", nameLine("also measured: ", names))
	}
}

// sweptFooter prints the verdicts of a sweep, its notes, and where to find the rest of its results.
func (c *command) sweptFooter(paint cli.Painter, out string, s *sweep.Summary, notes cli.ShownNotes, verbose bool) {
	fmt.Fprintf(c.Out, "\n%s: %s", prose.Count(s.Runs, "run"), counted(paint, overallVerdicts(s)))
	if n := len(s.Expectations); n > 0 {
		fmt.Fprintf(c.Out, "  %d of %d as expected", s.AsExpected, n)
	}
	fmt.Fprintf(c.Out, "\ndigest %s  events %d  virtual time %v\n", s.Digest, s.Events, virtual(s.VirtualTime))
	for _, note := range notes.Printed {
		fmt.Fprintf(c.Out, "note: %s\n", note)
	}
	fmt.Fprint(c.Out, settings.DerivedLines(s.Derived))
	if verbose {
		c.sweptFiles(out, s.Files)
		return
	}
	fmt.Fprintf(c.Out, "open: %s  (--verbose prints all tables and files%s)\n", filepath.Join(out, "report.html"), andNotes(notes.Hidden))
}

// overview prints a table whose first row holds the headings, if there is one.
func (c *command) overview(rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(c.Out)
	t := cli.Table{}
	for _, row := range rows {
		t.Row(row...)
	}
	t.Print(c.Out)
}

// sweptFailures prints the first runs that failed, and the notes that may explain why.
func (c *command) sweptFailures(paint cli.Painter, out string, s *sweep.Summary, notes cli.ShownNotes) {
	if s.Failed == 0 {
		return
	}
	fmt.Fprintf(c.Out, "\n%s of %d failed\n", prose.Count(s.Failed, "run"), s.Runs)
	t := cli.Table{}
	for _, f := range s.Failures[:min(len(s.Failures), maxFailures)] {
		t.Row("seed "+strconv.FormatUint(f.Seed, 10), f.Point, paint.Paint(cli.Red, tables.CheckLabel(f.Check)), f.Detail)
	}
	t.Print(c.Out)
	if more := s.Failed - min(len(s.Failures), maxFailures); more > 0 {
		fmt.Fprintf(c.Out, "  and %d more (runs.csv)\n", more)
	}
	c.PrintParagraphs(caveats.Labeled("note", notes.Explanations))
	if len(s.Failures) > 0 {
		fmt.Fprintf(c.Out, "replay: %s\n", c.CommandOn("replay", filepath.Join(out, s.Failures[0].Repro)))
	}
}

// sweptFiles prints the names of the files that were written.
func (c *command) sweptFiles(out string, files []string) {
	var names []string
	repros := 0
	for _, name := range files {
		if strings.HasPrefix(name, "repro-") {
			repros++
		} else {
			names = append(names, name)
		}
	}
	if repros > 0 {
		names = append(names, "and "+prose.Count(repros, "repro"))
	}
	fmt.Fprintf(c.Out, "files in %s: %s\n", out, strings.Join(names, " "))
}

// verdictOf parses the name of a verdict. An unknown name is Undecided.
func verdictOf(name string) sim.Verdict {
	for v := sim.Pass; v <= sim.Nondeterminism; v++ {
		if v.String() == name {
			return v
		}
	}
	return sim.Undecided
}

// overallVerdicts counts the runs of a sweep by the verdict that the run command prints: a run passes even if it did
// not reach a coverage property, and is undecided if no client got a response.
func overallVerdicts(s *sweep.Summary) map[sim.Verdict]int {
	counts := map[sim.Verdict]int{}
	for _, n := range s.Verdicts {
		verdict := verdictOf(n.Verdict)
		if verdict == sim.Unseen {
			verdict = sim.Pass
		}
		counts[verdict] += n.Runs
	}
	counts[sim.Pass] -= s.OnlySilent
	counts[sim.Undecided] += s.OnlySilent
	return counts
}

// virtual formats the virtual time of a sweep: with four significant digits below a minute, then in whole seconds, and
// in days or years once the hours are too many to read.
func virtual(seconds float64) string {
	if unit, scale := readable.TimeUnit("s", seconds); unit == "days" || unit == "years" {
		return cli.Number(readable.Round(scale*seconds, timeDigits)) + " " + unit
	}
	d := cli.SaturatedDuration(seconds)
	if d >= time.Minute {
		return d.Round(time.Second).String()
	}
	return briefTime(sim.Time(d)).String()
}

// sweepCode returns the exit code of a sweep. The worst run or expectation determines it. It is at least cli.ExitUndecided
// if no client got a response in any run. With goals, their answer decides unless something failed.
func sweepCode(s *sweep.Summary) int {
	codes := map[int]bool{cli.ExitUndecided: s.Silent > 0 && s.Silent == s.Runs}
	for _, n := range s.Verdicts {
		codes[cli.ExitCode(verdictOf(n.Verdict))] = true
	}
	for _, e := range s.Expectations {
		switch {
		case e.Agrees == nil:
			codes[cli.ExitUndecided] = true
		case *e.Agrees != (e.Because == ""):
			codes[cli.ExitFailed] = true
		}
	}
	if s.Goal != nil { // what is undecided at other points does not change the answer
		codes[cli.ExitUndecided] = false
		codes[s.Goal.ExitCode] = true
	}
	for _, code := range []int{cli.ExitNondeterminism, cli.ExitFailed, cli.ExitUndecided} {
		if codes[code] {
			return code
		}
	}
	return cli.ExitPass
}

// maxFailures is the number of failing seeds that are listed.
const maxFailures = 10
