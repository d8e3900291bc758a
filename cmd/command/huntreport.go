package command

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/spell"
)

// maxFailures is the number of symptoms that are printed, and the number of further seeds for each.
const maxFailures = 10

// hunted prints the result of a hunt: the verdicts, the first failure if it was minimized, the other failures, and the checks.
func (c *command) hunted(d *hunt.Hunted, e explained, verbose bool) {
	paint := painter(colors(c.out))
	c.firstFailure(d, e, d.Notes())
	if len(d.Failures) > 1 || len(d.Failures) == 1 && (e.shrunk == nil || verbose) {
		c.failingSeeds(d, e, paint)
	}
	c.tallies(d, paint, verbose)
	c.notes(d.Notes())
	fmt.Fprintf(c.out, "\nevents %d  virtual time %v\n", d.Events, briefTime(d.VirtualTime))
	if d.Novelty != nil {
		fmt.Fprintln(c.out, d.Novelty)
	}
	if worth := d.Worth(); worth != "" && d.Novelty == nil {
		fmt.Fprintln(c.out, worth+"; --swarm tries other settings too")
	} else if worth != "" {
		fmt.Fprintln(c.out, worth)
	}
	idle := d.Unjudged()
	if never := slices.DeleteFunc(d.Unseen(), func(name string) bool { return slices.Contains(idle, name) }); len(never) > 0 {
		fmt.Fprintf(c.out, "not reached in any run: %s\n", strings.Join(runs.CheckLabels(never), "; "))
	}
	if len(idle) > 0 {
		fmt.Fprintf(c.out, "nothing to check in any run: %s\n", strings.Join(runs.CheckLabels(idle), "; "))
	}
	if verbose && e.shrunk != nil {
		c.where(e.dir, e.files)
	}
}

// firstFailure prints the verdicts of a hunt, and the summary of its first failure if that was minimized.
func (c *command) firstFailure(d *hunt.Hunted, e explained, notes []string) {
	paint := painter(colors(c.out))
	verdicts := d.Runs
	if d.Verdict() == sim.Undecided && verdicts[sim.Undecided] == 0 { // no client got a response in any run
		verdicts = map[sim.Verdict]int{sim.Undecided: d.Total()}
	}
	fmt.Fprintf(c.out, "%s  seeds %d..%d  %s%s\n", d.Scenario.Name, d.First, d.Last, counted(paint, verdicts), reserved(notes))
	var summary search.Summary
	if e.shrunk != nil {
		fmt.Fprintln(c.out)
		summary = search.Summary{Failure: e.shrunk.Story(), Critical: e.critical(), Next: []string{"replay: " + e.replay}}
	}
	if e.diagram != "" {
		summary.Next = append(summary.Next, "open: "+e.diagram)
	}
	fmt.Fprint(c.out, summary)
}

// failingSeeds prints the first failure with each symptom, and the settings that were sampled for the first seed.
func (c *command) failingSeeds(d *hunt.Hunted, e explained, paint painter) {
	fmt.Fprintln(c.out)
	t := table{}
	groups := d.Groups()
	for _, group := range groups[:min(len(groups), maxFailures)] {
		f := group[0]
		detail := f.First.Detail
		if f.First.Verdict == sim.Nondeterminism || f.First.Symptom != "" && e.shrunk != nil {
			detail, _, _ = strings.Cut(detail, "\n") // the rest is printed below, or by a replay
		}
		t.row("seed "+strconv.FormatUint(f.Seed, 10), paint.verdict(f.First.Verdict), runs.CheckLabel(f.First.Name), detail)
		if len(group) > 1 {
			t.row("", "", "", sameSymptom(group[1:]))
		}
	}
	t.print(c.out)
	if more := len(groups) - maxFailures; more > 0 {
		fmt.Fprintf(c.out, "  and %s\n", prose.Count(more, "more symptom"))
	}
	if slices.ContainsFunc(e.files, func(f result.File) bool { return strings.HasPrefix(f.Name, "seed-") }) {
		fmt.Fprintf(c.out, "  repros for the first few of each, not minimized: %s\n", filepath.Join(e.dir, "seed-N.json"))
	}
	if f, ok := d.Nondeterministic(); ok {
		fmt.Fprintf(c.out, "\nnondeterminism: %s\n    No repro was written, since it would not replay.\n", f.First.Detail)
	}
	if drawn := d.Drawn(d.Failures[0]); len(drawn) > 0 {
		fmt.Fprintf(c.out, "\nsettings sampled for seed %d:\n%s", d.Failures[0].Seed, spell.Filled("  ", drawn))
	}
}

// sameSymptom lists further failures with one symptom.
func sameSymptom(failures []hunt.Failure) string {
	text := fmt.Sprintf("and %d more with this symptom:", len(failures))
	for _, f := range failures[:min(len(failures), maxFailures)] {
		text += fmt.Sprint(" ", f.Seed)
	}
	if len(failures) > maxFailures {
		text += " ..."
	}
	return text
}

// tallies prints the verdicts of each check. Without verbose, the checks that passed in every run share one line.
func (c *command) tallies(d *hunt.Hunted, paint painter, verbose bool) {
	var t table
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
		t.row(runs.CheckLabel(check.Name), counts)
	}
	if len(d.Checks) > 0 {
		fmt.Fprintln(c.out)
	}
	t.print(c.out)
	if len(passed) > 0 {
		fmt.Fprintln(c.out, nameLine(prose.Count(len(passed), "check")+" passed in every run: ", passed))
	}
}

// counted formats the number of runs with each verdict: 997 pass, 3 violation.
func counted(paint painter, verdicts map[sim.Verdict]int) string {
	var parts []string
	for v := sim.Pass; v <= sim.Nondeterminism; v++ {
		if n := verdicts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, paint.verdict(v)))
		}
	}
	return strings.Join(parts, ", ")
}
