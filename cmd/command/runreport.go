package command

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/exercise/given/answer"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/timeline"
	"lightcone/internal/services"
	"lightcone/internal/services/findings"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// briefFaults is the number of fault events that are printed for a failure without steps.
const briefFaults = 4

// runReport holds what the run and replay commands print.
type runReport struct {
	*scenario.Outcome
	verbose bool
	told    []string // the faults and steps of a failure, if its page has needed them

	// Only the run command sets these.
	dir          string
	files        []result.File
	minimized    explained
	announced    string // the start of the report, which was printed before minimizing
	undrawn      bool   // an interrupt came before the diagrams were drawn
	replay, hunt string // commands to copy; hunt is "" if a hunt cannot minimize the failure
}

func (r runReport) notes() cli.ShownNotes {
	return cli.ChooseNotes(r.Summary(nil).ClassifiedNotes, r.verbose)
}

// report prints the result of a run: the verdict, what was simulated, any failure, the figures, the warnings, the checks, and
// where to find more.
func (c *command) report(r runReport) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	overview := r.Overview()
	notes := r.notes()
	headline := c.captured(func(c *command) { c.headline(r, notes, paint) })
	fmt.Fprint(c.Out, strings.TrimPrefix(headline, r.announced)) // all of it, if minimizing changed the verdict
	c.failure(r)
	solution := r.ExerciseAnswer()
	c.givenExecution(solution)
	c.givenExecution(r.Timestamps())
	c.overview(overview.Requests)
	switch {
	case r.verbose:
		c.PrintFindings(r.Account.Findings)
		c.metricTable(r, r.Listed(), nil, paint)
		c.PrintGrid(r.Account.Table)
	case len(solution.Rows) == 0:
		c.PrintAnswer(mainFinding(r.Outcome))
		c.metricTable(r, overview.Metrics, overview.Details, paint)
	}
	fmt.Fprintln(c.Out)
	c.PrintWarnings(notes)
	c.checks(r, notes, paint)
	c.footer(r, notes)
}

// captured returns what print writes to standard output.
func (c *command) captured(print func(*command)) string {
	var b bytes.Buffer
	into := *c.Env
	into.Out = &b
	print(&command{&into})
	return b.String()
}

// announce prints the start of a failed run's report, so that the user need not wait for minimization, and returns it.
func (c *command) announce(r runReport) string {
	paint := cli.Painter(cli.UsesColor(c.Out))
	text := c.captured(func(c *command) { c.headline(r, r.notes(), paint) })
	fmt.Fprint(c.Out, text)
	return text
}

// headline prints the verdict of a run, what was simulated, and the checks that failed with
// the notes that may explain why.
func (c *command) headline(r runReport, notes cli.ShownNotes, paint cli.Painter) {
	suffix := notes.Suffix(r.Overall() == sim.Pass)
	s := r.Plan.Scenario
	fmt.Fprintf(c.Out, "%s  seed %d  %s%s\n", s.Name, r.Plan.Seed, r.Headline(paint.Verdict), suffix) // one line, for scripts
	c.PrintSetup(r.Overview().Setup, s.Choices(), r.verbose)
	if cli.ExitCode(r.Overall()) == cli.ExitPass {
		return
	}
	fmt.Fprintln(c.Out)
	// A protocol's run ends at a violation, which is why its liveness properties are undecided.
	isCutShort := r.Result.Verdict == sim.Violation && r.Plan.Scenario.System() == nil
	for _, v := range r.Verdicts {
		if v.Verdict == sim.Undecided && v.Name != checkReplay && isCutShort && !r.verbose {
			continue
		}
		if scenario.Failed(v.Verdict) {
			detail := strings.ReplaceAll(strings.TrimRight(v.Detail, "\n"), "\n", "\n    ")
			claim := fmt.Sprintf("%s: %s: %s", paint.Verdict(v.Verdict), v.Label(), detail)
			if r.Plan.Scenario.System() == nil && v.Verdict == sim.Violation { // a counterexample can take several sentences
				claim = timeline.Wrap(claim)
			}
			fmt.Fprintln(c.Out, claim)
		}
	}
	c.PrintParagraphs(caveats.Labeled("note", notes.Explanations))
}

// failure prints the faults and the steps of a failed run, and how to replay it.
func (c *command) failure(r runReport) {
	if cli.ExitCode(r.Overall()) == cli.ExitPass {
		return
	}
	if e := r.minimized; e.shrunk != nil {
		summary := search.Summary{Failure: minimizedClaim(r), Minimized: e.shrunk.MinimizedBriefly()}
		if r.verbose {
			summary.Minimized = e.shrunk.Minimized()
			summary.Critical = e.critical()
		}
		summary.Next = []string{"replay minimized: " + e.replay, everyStep(r.Plan.Scenario, e.replay)}
		fmt.Fprint(c.Out, summary, e.alsoFound.Text)
	} else {
		c.steps(r)
		if r.hunt != "" {
			fmt.Fprintf(c.Out, "minimize: %s\n", r.hunt)
		}
	}
	if r.dir != "" && r.Account.Unrepeatable == "" {
		fmt.Fprintf(c.Out, "replay: %s\n", r.replay)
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
	lines := r.told
	if lines == nil && hasSteps(r.Outcome) && !r.undrawn {
		lines = hunt.Timeline(r.Outcome)
	}
	for _, line := range lines {
		fmt.Fprintf(c.Out, "  %s\n", line)
	}
	if len(lines) == 0 {
		c.faults(r.Outcome)
	}
}

// isAboutSteps reports whether a run has failed, and not merely a study's own check.
func isAboutSteps(o *scenario.Outcome) bool {
	return minimizable(o) || o.Result.Verdict == sim.Panicked
}

// hasSteps reports whether a run's failure has steps, and the run is short enough to be repeated for them.
func hasSteps(o *scenario.Outcome) bool {
	return isAboutSteps(o) && o.Result.Events <= maxMinimizedEvents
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
		fmt.Fprintf(c.Out, "Last %d of %d fault events: %s\n", briefFaults, n, strings.Join(lines[n-briefFaults:], "; "))
	case n > 0:
		fmt.Fprintf(c.Out, "Faults: %s\n", strings.Join(lines, "; "))
	}
	for _, loss := range o.Account.LastLosses() {
		fmt.Fprintf(c.Out, "  %s\n", loss)
	}
}

// checks prints the checks that did not fail: one line for each verdict or, with verbose, for each check.
func (c *command) checks(r runReport, notes cli.ShownNotes, paint cli.Painter) {
	var t cli.Table
	names := map[sim.Verdict][]string{}
	for _, v := range r.ShownVerdicts() {
		lacksAppends := v.Verdict == sim.Unseen && v.Name == "effects-once" // as most workloads do
		if !lacksAppends || slices.Contains(r.Plan.Scenario.Checks, v.Name) {
			names[v.Verdict] = append(names[v.Verdict], v.Label())
		}
		if r.verbose && !scenario.Failed(v.Verdict) {
			t.Row(paint.Verdict(v.Verdict), v.Label(), v.Detail)
		}
	}
	if r.verbose && len(t.Rows) > 0 {
		c.PrintTable(t)
		fmt.Fprintln(c.Out)
		return
	}
	if passed := names[sim.Pass]; len(passed) > 0 {
		c.Say("%s", passedLine(r.Outcome, notes, passed))
	}
	for _, v := range r.Verdicts {
		if v.Name == checkReplay && v.Verdict == sim.Pass {
			fmt.Fprintf(c.Out, "%s: %s\n", v.Name, v.Detail)
		}
	}
	if unreached := names[sim.Unseen]; len(unreached) > 0 {
		fmt.Fprintln(c.Out, c.nameLine(result.VerdictLabel(sim.Unseen)+": ", unreached))
	}
}

// passedLine counts the checks that passed, and names the consistency that was checked, or else the first. After damage, a
// name could seem to deny it.
func passedLine(o *scenario.Outcome, notes cli.ShownNotes, passed []string) string {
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
		var t cli.Table
		t.Row(a.Columns...)
		for _, row := range a.Rows {
			t.Row(row...)
		}
		fmt.Fprintln(c.Out)
		c.PrintTable(t)
	}
	if len(a.Sentences) > 0 {
		fmt.Fprintln(c.Out)
	}
	for _, sentence := range a.Sentences {
		fmt.Fprintln(c.Out, c.Wrapped(sentence))
	}
}

// nameLine returns a label followed by as many names as fit on one line, and at least one.
func (c *command) nameLine(label string, names []string) string {
	line := label + names[0]
	for i, name := range names[1:] {
		more := fmt.Sprintf("; and %d more", len(names)-1-i)
		if len(line)+len(name)+len(more)+len("; ") > c.Width() {
			return line + more
		}
		line += "; " + name
	}
	return line
}

// metricTable prints metrics with their confidence intervals and expected values. With verbose it adds their ids,
// and explains lower bounds and missing intervals.
func (c *command) metricTable(r runReport, metrics []result.Measure, details map[string]string, paint cli.Painter) {
	if len(metrics) == 0 {
		return
	}
	var ids map[string]string
	if r.verbose {
		ids = result.MetricIDs(r.Measures)
	}
	t := cli.Table{}
	t.Row("metric", "value", "unit", result.HeadingConfidence, result.HeadingErrors, "expected", "", "id")
	// The brief table has room for one column of intervals.
	sharesColumn := !r.verbose && slices.ContainsFunc(metrics, func(m result.Measure) bool { return m.Level > 0 && m.Low < m.High })
	if !r.verbose {
		t.Rows[0][3] = "95 % CI"
	}
	for _, m := range metrics {
		agreement := paint.Agreement(result.Agree(m))
		id := ids[m.Name]
		detail := details[m.Name]
		m = r.Covered(result.InReadableUnit(m))
		value, within, expected := result.Cells(m)
		over := ""
		switch {
		case m.Level > 0 || within == "":
		case sharesColumn:
			within += " (4 SE)"
		default:
			within, over = over, within
		}
		unit := afterValue(m.Unit)
		if detail != "" {
			unit += " (" + detail + ")"
		}
		t.Row(runs.MetricLabel(m.Name), value, unit, within, over, expected, agreement, id)
	}
	t.Trim()
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	if !r.verbose {
		return
	}
	if text := result.Bounded(metrics); text != "" {
		c.Say("%s", text)
	}
	if text := result.Withheld(metrics); text != "" {
		fmt.Fprintln(c.Out, c.Wrapped(text))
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

// mainFinding returns why a system has not recovered or, without faults, its bottleneck. Otherwise it returns the first finding
// that the headline has not summarized, or "".
func mainFinding(o *scenario.Outcome) string {
	a := &o.Account
	if record := services.RecordOf(o); record != nil {
		if why := findings.Analyze(record).Stuck(); slices.Contains(a.Findings, why) {
			return why
		}
	}
	if a.Bottleneck != "" && len(o.Plan.Scenario.Faults) == 0 {
		return a.Bottleneck
	}
	for i, sentence := range a.Findings {
		if i > 0 || a.Headline == "" {
			return sentence
		}
	}
	return ""
}

// footer prints what identifies the run, and where to find the rest of its results.
func (c *command) footer(r runReport, notes cli.ShownNotes) {
	fmt.Fprintf(c.Out, "digest %s  events %d  virtual time %v\n", scenario.Hex(r.Result.Digest), r.Result.Events, briefTime(r.Result.Now))
	hint := notes.Hint()
	if r.verbose {
		hint = ""
		fmt.Fprint(c.Out, settings.DerivedLines(c.Env, r.Plan.Scenario.Derived()))
		c.recorded(r.Trace)
	}
	if r.verbose && r.dir != "" {
		c.PrintFiles(r.dir, r.files)
	}
	switch {
	case r.dir != "" && !r.undrawn:
		c.PrintOpen(cmp.Or(r.minimized.diagram, filepath.Join(r.dir, "report.html")), hint)
	case notes.Hidden > 0:
		fmt.Fprintln(c.Out, hint)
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
		fmt.Fprintf(c.Out, "the trace omits %d records (trace.events)\n", left)
	case t.Header.LeftBefore == 0:
		fmt.Fprintf(c.Out, "the trace holds the first %d records (an event has several) and omits %d after %v, except faults and role changes (raise trace.events, or use %s trace --from)\n",
			len(events), left, events[len(events)-1].Time, c.Invocation)
	default:
		fmt.Fprintf(c.Out, "the trace holds %d records from %v to %v and omits %d (raise trace.events, or use %s trace --from)\n",
			len(events), events[0].Time, events[len(events)-1].Time, left, c.Invocation)
	}
}
