package command

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/exercise/given/answer"
	"lightcone/internal/search"
	"lightcone/internal/search/timeline"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/sim"
)

// The limits of the default report of a run. A failure summary and the chosen notes are never left out to meet them.
const (
	briefLines  = 24
	briefFaults = 4
)

// runReport holds what the run and replay commands print.
type runReport struct {
	*scenario.Outcome
	verbose bool

	// Only the run command sets these.
	dir          string
	files        []result.File
	minimized    explained
	announced    string // the start of the report, which was printed before minimizing
	undrawn      bool   // an interrupt came before the diagrams were drawn
	replay, hunt string // commands to copy; hunt is "" if a hunt cannot minimize the failure
}

func (r runReport) notes() shownNotes { return chooseNotes(r.Summary(nil).ClassifiedNotes, r.verbose) }

// report prints the result of a run: the verdict, what was simulated, any failure, damage or warning, the figures, the
// checks, and where to find more.
func (c *command) report(r runReport) {
	paint := painter(colors(c.out))
	overview := r.Overview()
	notes := r.notes()
	failure := c.captured(func(c *command) { c.failure(r) })
	head := c.captured(func(c *command) {
		c.headline(r, notes, paint)
		fmt.Fprint(c.out, failure)
		c.givenExecution(answer.Of(r.Trace, r.Plan.Scenario.Params))
		c.overview(overview.Requests)
	})
	tail := c.captured(func(c *command) {
		c.notes(notes.others)
		c.checks(r, notes, paint)
		fmt.Fprint(c.out, derivedLines(r.Plan.Scenario.Derived()))
	})
	unprinted := strings.TrimPrefix(head, r.announced) // all of it, if minimizing changed the verdict
	if r.verbose {
		fmt.Fprint(c.out, unprinted, tail)
		c.findings(r.Account.Findings)
		c.metricTable(r, r.Listed(), nil, paint)
		c.account(&r.Account)
		fmt.Fprintln(c.out)
		c.footer(r, notes.hidden)
		return
	}
	foot := c.captured(func(c *command) { c.footer(r, notes.hidden) })
	room := briefLines - lineCount(head+tail+foot)
	if r.Plan.Scenario.System() == nil { // the steps of a failure must not crowd out the metrics
		room += strings.Count(failure, "\n  ")
	}
	const fewestMetrics = 3 // a run that passed has nothing more important to say
	var metrics string
	for key := overview.Metrics; len(key) > 0 && metrics == ""; key = key[:len(key)-1] {
		text := c.captured(func(c *command) { c.metricTable(r, key, overview.Details, paint) })
		if lineCount(text) <= room || len(key) <= fewestMetrics && r.Overall() == sim.Pass {
			metrics = text
		}
	}
	fmt.Fprint(c.out, unprinted, metrics)
	c.findings(briefFindings(&r.Account, room-lineCount(metrics)-1))
	fmt.Fprint(c.out, tail, foot)
}

// captured returns what print writes to standard output.
func (c *command) captured(print func(*command)) string {
	var b bytes.Buffer
	into := *c
	into.out = &b
	print(&into)
	return b.String()
}

// announce prints the start of a failed run's report, so that the user need not wait for minimization, and returns it.
func (c *command) announce(r runReport) string {
	paint := painter(colors(c.out))
	text := c.captured(func(c *command) { c.headline(r, r.notes(), paint) })
	fmt.Fprint(c.out, text)
	return text
}

// headline prints the verdict of a run, what was simulated, any damage or warning, and the checks that failed with
// the notes that may explain why.
func (c *command) headline(r runReport, notes shownNotes, paint painter) {
	suffix := notes.Suffix(r.Overall() == sim.Pass)
	fmt.Fprintf(c.out, "%s  seed %d  %s%s\n", r.Plan.Scenario.Name, r.Plan.Seed, r.Headline(paint.verdict), suffix)
	for _, line := range scenario.SetupLines(r.Plan.Scenario.Setup()) {
		fmt.Fprintln(c.out, wrapped(line))
	}
	c.paragraphs(notes.Opening())
	if exitCode(r.Overall()) == exitPass {
		return
	}
	fmt.Fprintln(c.out)
	// A protocol's run ends at a violation, which is why its liveness properties are undecided.
	isCutShort := r.Result.Verdict == sim.Violation && r.Plan.Scenario.System() == nil
	for _, v := range r.Verdicts {
		if v.Verdict == sim.Undecided && v.Name != checkReplay && isCutShort && !r.verbose {
			continue
		}
		if scenario.Failed(v.Verdict) {
			detail := strings.ReplaceAll(strings.TrimRight(v.Detail, "\n"), "\n", "\n    ")
			claim := fmt.Sprintf("%s: %s: %s", paint.verdict(v.Verdict), v.Label(), detail)
			if r.Plan.Scenario.System() == nil && v.Verdict == sim.Violation { // a counterexample can take several sentences
				claim = timeline.Wrap(claim)
			}
			fmt.Fprintln(c.out, claim)
		}
	}
	c.paragraphs(caveats.Labeled("note", notes.Explanations))
}

// failure prints the faults and the steps of a failed run, and how to replay and inspect it.
func (c *command) failure(r runReport) {
	if exitCode(r.Overall()) == exitPass {
		return
	}
	open := filepath.Join(r.dir, "report.html")
	if e := r.minimized; e.shrunk != nil {
		summary := search.Summary{Failure: minimizedClaim(r), Minimized: e.shrunk.MinimizedBriefly()}
		if r.verbose {
			summary.Minimized = e.shrunk.Minimized()
			summary.Critical = e.critical()
		}
		summary.Next = []string{"replay minimized: " + e.replay, everyStep(r.Plan.Scenario, e.replay)}
		fmt.Fprint(c.out, summary, e.alsoFound.Text)
		open = cmp.Or(e.diagram, open)
	} else {
		c.steps(r)
		if r.hunt != "" {
			fmt.Fprintf(c.out, "minimize: %s\n", r.hunt)
		}
	}
	if r.dir != "" && r.Account.Unrepeatable == "" {
		fmt.Fprintf(c.out, "replay: %s\n", r.replay)
	}
	if r.dir != "" && !r.undrawn {
		fmt.Fprintf(c.out, "open: %s\n", open)
	}
}

// minimizedClaim says how the minimized run of a protocol fails, since the steps are its own. It returns "" if the original
// run fails in the same words.
func minimizedClaim(r runReport) string {
	small := scenario.FirstFailed(r.minimized.shrunk.Outcome.Verdicts, sim.Liveness)
	if r.Plan.Scenario.System() != nil || small.Detail == scenario.FirstFailed(r.Verdicts, sim.Liveness).Detail {
		return ""
	}
	return timeline.Wrap("once minimized: " + small.Detail)
}

// steps tells a failed run that was not minimized. That takes another run, so a long or interrupted one gets only its faults.
// So does the failure of a study's own check, which is about no step.
func (c *command) steps(r runReport) {
	var lines []string
	hasSteps := minimizable(r.Outcome) || r.Result.Verdict == sim.Panicked
	if hasSteps && r.Result.Events <= maxMinimizedEvents && !r.undrawn {
		lines = hunt.Timeline(r.Outcome)
	}
	for _, line := range lines {
		fmt.Fprintf(c.out, "  %s\n", line)
	}
	if len(lines) == 0 {
		c.faults(r.Outcome)
	}
}

// faults prints the last few fault events of a run.
func (c *command) faults(o *scenario.Outcome) {
	var lines []string
	for _, e := range o.Plan.Happened() {
		if e.Time <= o.Result.Now {
			lines = append(lines, o.Plan.Named(fault.Line(e)))
		}
	}
	switch n := len(lines); {
	case n > briefFaults:
		fmt.Fprintf(c.out, "Last %d of %d fault events: %s\n", briefFaults, n, strings.Join(lines[n-briefFaults:], "; "))
	case n > 0:
		fmt.Fprintf(c.out, "Faults: %s\n", strings.Join(lines, "; "))
	}
	for _, loss := range o.Account.LastLosses() {
		fmt.Fprintf(c.out, "  %s\n", loss)
	}
}

// checks prints the checks that did not fail: one line for each verdict or, with verbose, for each check.
func (c *command) checks(r runReport, notes shownNotes, paint painter) {
	var t table
	names := map[sim.Verdict][]string{}
	for _, v := range r.ShownVerdicts() {
		lacksAppends := v.Verdict == sim.Unseen && v.Name == "effects-once" // as most workloads do
		if !lacksAppends || slices.Contains(r.Plan.Scenario.Checks, v.Name) {
			names[v.Verdict] = append(names[v.Verdict], v.Label())
		}
		if r.verbose && !scenario.Failed(v.Verdict) {
			t.row(paint.verdict(v.Verdict), v.Label(), v.Detail)
		}
	}
	if r.verbose && len(t.rows) > 0 {
		fmt.Fprintln(c.out)
		t.print(c.out)
		return
	}
	fmt.Fprintln(c.out)
	if passed := names[sim.Pass]; len(passed) > 0 {
		fmt.Fprintln(c.out, passedLine(r.Outcome, notes, passed))
	}
	for _, v := range r.Verdicts {
		if v.Name == checkReplay && v.Verdict == sim.Pass {
			fmt.Fprintf(c.out, "%s: %s\n", v.Name, v.Detail)
		}
	}
	if unreached := names[sim.Unseen]; len(unreached) > 0 {
		fmt.Fprintln(c.out, nameLine(result.VerdictLabel(sim.Unseen)+": ", unreached))
	}
}

// passedLine counts the checks that passed, and names the consistency that was checked, or else the first. After damage, a
// name could seem to deny it.
func passedLine(o *scenario.Outcome, notes shownNotes, passed []string) string {
	line := prose.Count(len(passed), "check") + " passed"
	if len(notes.Damage) > 0 {
		return line
	}
	name := passed[0]
	if consistency := o.Consistency(); len(consistency) > 0 {
		name = runs.CheckLabel(consistency[0])
	}
	if len(passed) == 1 {
		return line + ": " + name
	}
	return fmt.Sprintf("%s: %s; and %d more", line, name, len(passed)-1)
}

// givenExecution prints the answer for a given execution, given transfers or given logs.
func (c *command) givenExecution(a answer.Answer) {
	if len(a.Rows) > 0 {
		var t table
		t.row(a.Columns...)
		for _, row := range a.Rows {
			t.row(row...)
		}
		fmt.Fprintln(c.out)
		t.print(c.out)
	}
	if len(a.Sentences) > 0 {
		fmt.Fprintln(c.out)
	}
	for _, sentence := range a.Sentences {
		fmt.Fprintln(c.out, wrapped(sentence))
	}
}

// nameLine returns a label followed by as many names as fit on one line, and at least one.
func nameLine(label string, names []string) string {
	line := label + names[0]
	for i, name := range names[1:] {
		more := fmt.Sprintf("; and %d more", len(names)-1-i)
		if len(line)+len(name)+len(more) > lineWidth {
			return line + more
		}
		line += "; " + name
	}
	return line
}

// metricTable prints metrics with their confidence intervals and expected values. With verbose it adds their ids,
// and explains lower bounds and missing intervals.
func (c *command) metricTable(r runReport, metrics []result.Measure, details map[string]string, paint painter) {
	if len(metrics) == 0 {
		return
	}
	var ids map[string]string
	if r.verbose {
		ids = result.MetricIDs(r.Measures)
	}
	t := table{}
	t.row("metric", "value", "unit", result.HeadingConfidence, result.HeadingErrors, "expected", "", "id")
	for _, m := range metrics {
		agreement := paint.agreement(result.Agree(m))
		id := ids[m.Name]
		detail := details[m.Name]
		m = r.Covered(result.InReadableUnit(m))
		value, within, expected := result.Cells(m)
		over := ""
		if m.Level == 0 {
			within, over = over, within
		}
		unit := afterValue(m.Unit)
		if detail != "" {
			unit += " (" + detail + ")"
		}
		t.row(runs.MetricLabel(m.Name), value, unit, within, over, expected, agreement, id)
	}
	t.trim()
	fmt.Fprintln(c.out)
	t.print(c.out)
	if !r.verbose {
		return
	}
	if text := result.Bounded(metrics); text != "" {
		fmt.Fprintln(c.out, text)
	}
	if text := result.Withheld(metrics); text != "" {
		fmt.Fprintln(c.out, wrapped(text))
	}
}

// timeDigits is the number of significant digits of a printed time.
const timeDigits = 4

// afterValue returns a unit as it reads after a number, where "201 1/s" would look like a fraction.
func afterValue(unit string) string {
	if rest, ok := strings.CutPrefix(unit, "1/s"); ok {
		return "per second" + rest
	}
	return unit
}

// briefTime rounds a time to timeDigits significant digits or, from one minute on, to a tenth of a second.
func briefTime(t sim.Time) time.Duration {
	d, unit := time.Duration(t), time.Nanosecond
	for d/unit >= 10_000 && unit < 100*time.Millisecond {
		unit *= 10
	}
	return d.Round(unit)
}

// briefFindings returns the findings that fit in the given number of lines. It skips the first if the headline has summarized it.
func briefFindings(a *scenario.Account, lines int) (list []string) {
	for i, sentence := range a.Findings {
		if n := 1 + strings.Count(wrapped(sentence), "\n"); n <= lines && (i > 0 || a.Headline == "") {
			list, lines = append(list, sentence), lines-n
		}
	}
	return list
}

// footer prints what identifies the run, and where to find the rest of its results, such as the hidden notes.
func (c *command) footer(r runReport, hidden int) {
	fmt.Fprintf(c.out, "digest %s  events %d  virtual time %v\n", scenario.Hex(r.Result.Digest), r.Result.Events, briefTime(r.Result.Now))
	switch {
	case r.verbose:
		c.recorded(r.Trace)
		if r.dir != "" {
			c.where(r.dir, r.files)
		}
	case r.dir != "" && !r.undrawn && exitCode(r.Overall()) == exitPass:
		fmt.Fprintf(c.out, "open: %s  (--verbose prints all checks and metrics%s)\n", filepath.Join(r.dir, "report.html"), andNotes(hidden))
	case hidden > 0:
		fmt.Fprintf(c.out, "--verbose prints all checks and metrics%s\n", andNotes(hidden))
	}
}

// andNotes ends a list of what --verbose prints, given the number of notes that were left out.
func andNotes(hidden int) string {
	if hidden == 0 {
		return ""
	}
	return ", and " + prose.Count(hidden, "more note")
}
