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
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep"
	tables "lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// Limits on the default output of a sweep. --verbose and the files have everything.
const (
	maxStatistics = 6
	maxPoints     = 40 // rows per table
	gridLines     = 16 // of all grids together; the first is never left out to meet this
)

// swept prints the results of a sweep: its setup, its answer, its figures, the runs that failed, and any warnings.
func (c *command) swept(out string, s *sweep.Summary, verbose bool) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	brief := briefOf(s)
	c.PrintSetup(s.Setup, brief.Choices, verbose)
	switch {
	case s.Goal != nil:
		c.PrintAnswer(s.Goal.Line)
	case !verbose:
		c.PrintAnswer(brief.Answer)
	}

	all := caveats.Stored(s.ClassifiedNotes, s.Notes)
	switch {
	case verbose:
		c.allTables(paint, s)
	case s.Comparison != nil:
		c.overview(s.Comparison.Table)
		c.legend(brief.Legend)
	default:
		if isDetailed := c.briefTable(s); isDetailed {
			all = slices.DeleteFunc(slices.Clone(all), func(n caveats.Note) bool { return n.Topic == caveats.NoInterval })
		}
		c.legend(brief.Legend)
		c.disagreements(paint, s)
	}

	notes := cli.ChooseNotes(all, verbose)
	notes.Printed = slices.Concat(brief.Caveats, notes.Printed)
	c.sweptFailures(paint, out, s, notes)
	fmt.Fprintln(c.Out)
	c.PrintWarnings(notes)
	c.sweptFooter(paint, out, s, notes, verbose)
}

// legend prints lines below a table.
func (c *command) legend(lines []string) {
	for _, line := range lines {
		c.Say("  %s", line)
	}
}

// briefOf returns the short answer of a sweep. Versions before 0.10.0 did not tell the caveats from the other findings, so their
// answer has all of them.
func briefOf(s *sweep.Summary) *sweep.Brief {
	switch {
	case s.Brief != nil:
		return s.Brief
	case s.Goal != nil: // its line takes the place of the answer
		return &sweep.Brief{Caveats: s.Findings}
	case s.Comparison != nil:
		return &sweep.Brief{Answer: strings.Join(s.Comparison.Conclusions, " ")}
	}
	return &sweep.Brief{Answer: strings.Join(s.Findings, " ")}
}

// allTables prints every finding and every table of a sweep.
func (c *command) allTables(paint cli.Painter, s *sweep.Summary) {
	if s.Comparison != nil {
		c.overview(s.Comparison.Table)
		c.PrintFindings(s.Comparison.Conclusions)
	}
	c.PrintFindings(s.Findings)
	c.overview(s.Overview)
	for _, st := range statisticsOf(s) {
		c.statistic(paint, s, st)
	}
}

// lineCount returns the number of lines of a text.
func lineCount(text string) int { return strings.Count(text, "\n") }

// sweptFooter prints the verdicts of a sweep, and where to find the rest of its results.
func (c *command) sweptFooter(paint cli.Painter, out string, s *sweep.Summary, notes cli.ShownNotes, verbose bool) {
	fmt.Fprintf(c.Out, "%s: %s", prose.Count(s.Runs, "run"), counted(paint, overallVerdicts(s)))
	if n := len(s.Expectations); n > 0 {
		fmt.Fprintf(c.Out, "  %d of %d as expected", s.AsExpected, n)
	}
	fmt.Fprintf(c.Out, "\ndigest %s  events %d  virtual time %v\n", s.Digest, s.Events, virtual(s.VirtualTime))
	if verbose {
		fmt.Fprint(c.Out, settings.DerivedLines(c.Env, s.Derived))
		c.sweptFiles(out, s.Files)
		return
	}
	c.PrintOpen(filepath.Join(out, "report.html"), notes.Hint())
}

// overview prints a table whose first row holds the headings, if there is one.
func (c *command) overview(rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(c.Out)
	c.PrintTable(cli.Table{Rows: rows})
}

// sweptFailures prints the first runs that failed, and the notes that may explain why.
func (c *command) sweptFailures(paint cli.Painter, out string, s *sweep.Summary, notes cli.ShownNotes) {
	if s.Failed == 0 {
		return
	}
	if onlyFaultsHadNoEffect(s) {
		c.idleFaults(s)
		return
	}
	fmt.Fprintf(c.Out, "\n%s of %d failed\n", prose.Count(s.Failed, "run"), s.Runs)
	t := cli.Table{}
	for _, f := range s.Failures[:min(len(s.Failures), maxFailures)] {
		t.Row("seed "+strconv.FormatUint(f.Seed, 10), f.Point, paint.Paint(cli.Red, tables.CheckLabel(f.Check)), f.Detail)
	}
	c.PrintTable(t)
	if more := s.Failed - min(len(s.Failures), maxFailures); more > 0 {
		fmt.Fprintf(c.Out, "  and %d more (runs.csv)\n", more)
	}
	c.PrintParagraphs(caveats.Labeled("note", notes.Explanations))
	if len(s.Failures) > 0 {
		fmt.Fprintf(c.Out, "replay: %s\n", c.CommandOn("replay", filepath.Join(out, s.Failures[0].Repro)))
	}
}

// onlyFaultsHadNoEffect reports whether the runs that count as failed are merely undecided, because a fault could not affect them.
func onlyFaultsHadNoEffect(s *sweep.Summary) bool {
	for _, n := range s.Verdicts {
		if verdictOf(n.Verdict) > sim.Undecided {
			return false
		}
	}
	return !slices.ContainsFunc(s.Failures, func(f sweep.SummaryFailure) bool { return f.Check != scenario.CheckFaults })
}

// idleFaults says why some runs are undecided. A fault whose role no node had has a note of its own.
func (c *command) idleFaults(s *sweep.Summary) {
	if len(s.Failures) == 0 || caveats.Has(s.ClassifiedNotes, caveats.MissedRole) {
		return
	}
	first := s.Failures[0]
	text := fmt.Sprintf("%d of %s are undecided, since %s", s.Failed, prose.Count(s.Runs, "run"), first.Detail)
	if first.Point != "" {
		text += " (first at " + first.Point + ")"
	}
	fmt.Fprintln(c.Out)
	c.PrintParagraphs([]string{text + "."})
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

// sweepCode returns the exit code of a sweep. The worst run or expectation determines it, and runs count as they do on
// the screen. With goals, their answer decides unless something failed.
func sweepCode(s *sweep.Summary) int {
	codes := map[int]bool{cli.ExitUndecided: s.Silent > 0 && s.Silent == s.Runs} // older summaries lack OnlySilent
	for verdict, runs := range overallVerdicts(s) {
		if runs > 0 {
			codes[cli.ExitCode(verdict)] = true
		}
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
