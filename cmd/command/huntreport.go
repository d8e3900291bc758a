package command

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/hunt"
	"lightcone/internal/realcode/programs"
	"lightcone/internal/search"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// hunted prints the result of a hunt: the verdicts, the groups of failures, the first failure if it was minimized, and the checks.
func (c *command) hunted(d *hunt.Hunted, s *hunt.Summary, e explained, f hunting) {
	verbose := f.verbose
	paint := cli.Painter(cli.UsesColor(c.Out))
	cmp.Or(f.story, new(sync.Once)).Do(func() { c.firstFailure(d, s, e) })
	c.nextSteps(d, e)
	c.failureDetails(d, e, verbose)
	c.tallies(d, paint, verbose)
	c.PrintNotes(s.Notes)
	virtualTime := briefTime(d.VirtualTime).String()
	if s.VirtualTime > time.Duration(math.MaxInt64).Seconds() {
		virtualTime = virtual(s.VirtualTime)
	}
	fmt.Fprintf(c.Out, "\nevents %d  virtual time %s\n", s.Events, virtualTime)
	if s.Novelty != nil {
		fmt.Fprintln(c.Out, s.Novelty)
	}
	if worth := s.Worth; worth != "" && d.Novelty == nil {
		fmt.Fprintln(c.Out, worth+"; --swarm tries other settings too")
	} else if worth != "" {
		fmt.Fprintln(c.Out, worth)
	}
	idle := d.Unjudged()
	if never := slices.DeleteFunc(d.Unseen(), func(name string) bool { return slices.Contains(idle, name) }); len(never) > 0 {
		fmt.Fprintf(c.Out, "not reached in any run: %s\n", strings.Join(runs.CheckLabels(never), "; "))
	}
	if len(idle) > 0 {
		fmt.Fprintf(c.Out, "nothing to check in any run: %s\n", strings.Join(runs.CheckLabels(idle), "; "))
	}
	if verbose && e.shrunk != nil {
		c.PrintFiles(e.dir, e.files)
	}
}

// firstFailure prints the verdicts of a hunt, its groups of failures, and the summary of its first failure if that was minimized.
func (c *command) firstFailure(d *hunt.Hunted, s *hunt.Summary, e explained) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	verdicts := map[sim.Verdict]int{}
	for name, n := range s.Verdicts {
		verdicts[verdictOf(name)] = n
	}
	counts := counted(paint, verdicts)
	if d.Known > 0 {
		counts = strings.TrimPrefix(fmt.Sprintf("%s, %d known", counts, d.Known), ", ")
	}
	fmt.Fprintf(c.Out, "%s  seeds %d..%d  %s%s\n", s.Scenario, s.First, s.Last, counts, cli.NoteSuffix(s.Notes))
	for _, why := range s.Undecided {
		c.Say("%s: %s", paint.Verdict(sim.Undecided), why)
	}
	if e.groups.text != "" && (len(d.Failures) > 1 || len(e.groups.summary) > 1 || e.shrunk == nil) {
		fmt.Fprint(c.Out, "\n", e.groups.text)
	}
	if e.shrunk != nil {
		fmt.Fprint(c.Out, "\n", search.Summary{Failure: e.shrunk.Story()})
	}
}

// nextSteps prints how to replay and open the first failure, and the further failures that explaining it has found.
func (c *command) nextSteps(d *hunt.Hunted, e explained) {
	if e.owesEvidence {
		fmt.Fprint(c.Out, e.shrunk.Evidence())
	}
	var summary search.Summary
	if e.shrunk != nil {
		summary.Next = []string{e.rarity, "replay: " + e.replay, everyStep(d.Scenario, e.replay)}
	} else if e.groups.first != nil {
		summary.Next = []string{"replay, not minimized: " + e.replay}
	}
	if e.diagram != "" {
		summary.Next = append(summary.Next, "open: "+e.diagram)
	}
	if slices.Contains(result.Names(e.files), programs.TimelineFile) {
		timeline := filepath.Join(e.dir, programs.TimelineFile)
		summary.Next = append(summary.Next, "merged log: "+timeline+" (replay --at LINE shows the stacks and files at a line)")
	}
	if e.isUnsaved {
		summary.Next = nil
	}
	fmt.Fprint(c.Out, summary, e.alsoFound.Text)
}

// failureDetails prints what follows the summary of the first failure: the work of minimizing, further repros,
// nondeterminism, the sampled settings and the known failures.
func (c *command) failureDetails(d *hunt.Hunted, e explained, verbose bool) {
	if verbose && e.shrunk != nil {
		counts, _, _ := strings.Cut(e.shrunk.Minimized(), "\n")
		fmt.Fprint(c.Out, "\n", search.Summary{Minimized: counts, Critical: e.critical()})
	}
	if slices.ContainsFunc(e.files, func(f result.File) bool { return strings.HasPrefix(f.Name, "seed-") }) {
		fmt.Fprintf(c.Out, "more repros for each symptom, not minimized: %s\n", filepath.Join(e.dir, "seed-N.json"))
	}
	if f, ok := d.Nondeterministic(); ok {
		fmt.Fprintf(c.Out, "\nnondeterminism: %s\n    No repro was written, since it would not replay.\n", f.First.Detail)
	}
	if len(d.Failures) > 0 && (e.shrunk == nil || verbose) {
		if drawn := d.Drawn(d.Failures[0]); len(drawn) > 0 {
			fmt.Fprintf(c.Out, "\nsettings sampled for seed %d:\n%s", d.Failures[0].Seed, spell.Filled("  ", drawn))
		}
	}
	if text := d.KnownFailures(); text != "" {
		fmt.Fprint(c.Out, "\n", text)
	}
}

// tallies prints the verdicts of each check. Without verbose, the checks that passed in every run share one line.
func (c *command) tallies(d *hunt.Hunted, paint cli.Painter, verbose bool) {
	var t cli.Table
	var passed []string
	for _, check := range d.Checks {
		if !verbose && check.Runs[sim.Unseen] == check.Total() {
			continue // the last lines of the output name these checks
		}
		counts := counted(paint, check.Runs)
		if skipped := d.Total() - check.Total(); skipped > 0 && check.Runs[sim.Pass] > 0 { // some checks appear only when they fail
			counts += fmt.Sprintf(", %d not checked", skipped)
		} else if !verbose && check.Runs[sim.Pass] == d.Total() {
			passed = append(passed, runs.CheckLabel(check.Name))
			continue
		}
		t.Row(runs.CheckLabel(check.Name), counts)
	}
	if len(d.Checks) > 0 {
		fmt.Fprintln(c.Out)
	}
	c.PrintTable(t)
	if len(passed) > 0 {
		fmt.Fprintln(c.Out, c.nameLine(prose.Count(len(passed), "check")+" passed in every run: ", passed))
	}
}

// counted formats the number of runs with each verdict: 997 pass, 3 violation.
func counted(paint cli.Painter, verdicts map[sim.Verdict]int) string {
	var parts []string
	for v := sim.Pass; v <= sim.Nondeterminism; v++ {
		if n := verdicts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, paint.Verdict(v)))
		}
	}
	return strings.Join(parts, ", ")
}
