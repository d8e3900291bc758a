package stress

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/deployment"
	"lightcone/internal/draw/report"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
)

// stressStore finds what the deployments of a store survive. arg names the scenario s on the command line.
func (c *command) stressStore(arg string, s *scenario.Scenario, f stressFlags) error {
	if f.forServices != nil {
		return fmt.Errorf("lightcone: got %s with %s, want that only with a system of services", strings.Join(f.forServices, " and "), s.Protocol)
	}
	varied := sweep.Options{Set: f.set, Vary: f.vary}
	// The sweep does not get the goals of the flag. It would take the range for a distribution, and a goal would seem met throughout.
	if factor := varied.LoneRange(); factor != "" && len(f.goals) > 0 {
		return deployment.CannotSearch(precedence.Path(factor))
	}
	w, err := sweep.From(s, nil, varied)
	if err != nil {
		return err
	}
	options := deployment.Options{FirstSeed: f.FirstSeed, Seeds: f.Seeds, Watch: cli.MonitorMany(cli.Cores(f.workers))}
	var notes []string
	switch own := s.Seeds; {
	case f.hasSeeds:
	case own == nil:
		options.Seeds = deployment.DefaultSeeds
	case own.Count < 2 || own.Count > maxStressSeeds: // a precision has no count
		options.Seeds = deployment.DefaultSeeds
		notes = append(notes, fmt.Sprintf("stress ignores the scenario's seeds, since it takes a count from 2 to %d", maxStressSeeds))
	default:
		options.FirstSeed = own.First
		options.Seeds = own.Count
	}
	t, err := deployment.New(w, options)
	if err != nil {
		return err
	}
	t.Notes = append(t.Notes, notes...)
	if err := t.SetGoals(f.goals); err != nil {
		return err
	}
	commandFor := func(subcommand string) string {
		if subcommand == "sweep" && len(s.Goals) > 0 { // it measures only the downtime, and would refuse the other goals
			return c.CommandOn(subcommand, arg) + " --set goals=null"
		}
		return c.CommandOn(subcommand, arg)
	}
	out, err := c.Destination(f.out, filepath.Join("out", s.Name+"-stress"), resultdir.Stress)
	if err != nil {
		return err
	}
	remark := lastRemark(out, f.verbose)

	return c.RunBatch(s.Name, out, f.workers, t.Task(), func(records batch.Records) (cli.Result, error) {
		r, err := t.Results(records, commandFor)
		if err != nil {
			return cli.Result{}, err
		}
		answer := cli.Result{Data: r, Paths: &r.Files, AsJSON: f.json}
		switch {
		case r.Violated():
			answer.ExitCode = cli.ExitFailed
		case r.Goal != nil:
			answer.ExitCode = r.Goal.ExitCode
		case r.IsUndecided():
			answer.ExitCode = cli.ExitUndecided
		}
		answer.Print = func([]result.File) {
			c.printDeployments(r, f.verbose)
			c.PrintOpen(filepath.Join(out, deployment.ReportFile), remark)
		}
		return answer, nil
	})
}

// openWithRoom opens a store whose faults are refused because they outlast its duration, which stress does not use. It also
// returns the overrides that make the room. The scenario is nil if a longer duration does not help.
func (c *command) openWithRoom(arg string, sets, vary []string) (*scenario.Scenario, []string) {
	others := slices.DeleteFunc(slices.Clone(sets), func(set string) bool { return precedence.Path(set) == "duration" })
	// The duration grows in steps, since a plan lists every round of a periodic fault.
	for duration := 10 * time.Minute; duration <= longestStress; duration *= 8 {
		longer := append(slices.Clip(others), "duration="+amount.Short(duration))
		if s, err := c.open(arg, longer, vary); err == nil && deployment.Takes(s) {
			return s, longer
		}
	}
	return nil, nil
}

// concernsFaults reports whether an error has a problem with a scenario's faults.
func concernsFaults(err error) bool {
	problems, _ := errors.AsType[document.Problems](err)
	return slices.ContainsFunc(problems, func(p document.Problem) bool { return strings.HasPrefix(p.Path, "$.faults") })
}

func (c *command) printDeployments(r *deployment.Results, verbose bool) {
	setup := r.BriefSetup()
	answer := r.BriefAnswer()
	if verbose {
		setup = r.SetupLines()
		answer = r.Answer()
	}
	c.PrintSetup(setup, nil, verbose)
	if r.Goal != nil {
		c.PrintAnswer(r.Goal.Line)
	}
	c.PrintAnswer(answer)
	switch {
	case len(r.Points) > 1:
		c.printCaptioned(r.Table(), true)
	case verbose:
		c.printCaptioned(r.Points[0].Table(), false)
	default:
		c.printCaptioned(r.Points[0].BriefTable(), false)
	}
	fmt.Fprintln(c.Out)
	if further := r.FurtherTable(verbose); further != nil {
		t := cli.TableOf(further)
		t.MayTranspose = len(r.Points) > 1
		c.PrintTable(t)
	}
	if verbose {
		c.printDetails(r)
	} else {
		c.PrintParagraphs(r.Caveats())
	}
	for _, note := range r.Notes {
		c.Say("warning: %s", note)
	}
	for _, p := range r.Points {
		if row := p.Worst(); row.Violated != "" {
			fmt.Fprintf(c.Out, "repeat the violation:\n  %s\n", row.Command)
			break
		}
	}
}

// printDetails prints the cases and the downtime of each deployment, and the method.
func (c *command) printDetails(r *deployment.Results) {
	if len(r.Points) > 1 {
		c.PrintFindings(r.FirstReasons())
	}
	for _, p := range r.Points {
		if len(r.Points) > 1 {
			c.PrintFindings(append([]string{p.Label + ": " + p.Headline}, p.Setup...))
			c.printCaptioned(p.Table(), false)
		}
		c.PrintFindings(p.Reasons())
		if d := p.Downtime; d != nil {
			c.PrintGrid(d.Table())
			c.PrintFindings([]string{strings.Join(d.Findings(), " ")})
			if d.Sweep != "" {
				fmt.Fprintf(c.Out, "this sweep measures the downtime:\n  %s\n", d.Sweep)
			}
		}
	}
	c.PrintFindings([]string{strings.Join(r.Method(), " ")})
}

// printCaptioned prints a table, and its caption below it.
func (c *command) printCaptioned(g *report.Grid, mayTranspose bool) {
	t := cli.TableOf(g)
	t.MayTranspose = mayTranspose
	fmt.Fprintln(c.Out)
	c.PrintTable(t)
	c.PrintTable(cli.Table{Rows: [][]string{{g.Caption}}})
}
