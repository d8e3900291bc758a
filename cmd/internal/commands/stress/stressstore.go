package stress

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/deployment"
	"lightcone/experiments/batch"
	"lightcone/experiments/report"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/experiments/sweep"
)

// stressStore finds what the deployments of a store survive. arg names the scenario s on the command line.
func (c *command) stressStore(arg string, s *scenario.Scenario, f stressFlags) error {
	if f.forServices != nil {
		return fmt.Errorf("lightcone: got %s with %s, want that only with a system of services", strings.Join(f.forServices, " and "), s.Protocol)
	}
	w, err := sweep.From(s, nil, sweep.Options{Set: f.set, Vary: f.vary})
	if err != nil {
		return err
	}
	options := deployment.Options{FirstSeed: f.FirstSeed, Seeds: f.Seeds, Watch: cli.MonitorMany(cli.Cores(f.workers))}
	var notes []string
	switch own := s.Seeds; {
	case f.hasSeeds:
	case own == nil:
		options.Seeds = deployment.DefaultSeeds
	case own.Count < 2 || own.Count > mostStressSeeds: // a precision has no count
		options.Seeds = deployment.DefaultSeeds
		notes = append(notes, fmt.Sprintf("stress ignores the scenario's seeds, since it takes a count from 2 to %d", mostStressSeeds))
	default:
		options.FirstSeed = own.First
		options.Seeds = own.Count
	}
	t, err := deployment.New(w, options)
	if err != nil {
		return err
	}
	t.Notes = append(t.Notes, notes...)
	if err := setGoals(t, f.goals, s); err != nil {
		return err
	}
	commandFor := func(subcommand string) string {
		if subcommand == "sweep" && len(s.Goals) > 0 { // it measures only the downtime, and would refuse the other goals
			return c.CommandOn(subcommand, arg) + " --set goals=null"
		}
		return c.CommandOn(subcommand, arg)
	}
	out := filepath.Clean(cmp.Or(f.out, filepath.Join("out", s.Name+"-stress")))
	if err := result.CanSave(out); err != nil {
		return err
	}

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
		}
		answer.Print = func([]result.File) {
			c.printDeployments(r, f.verbose)
			fmt.Fprintf(c.Out, "open: %s  (%s has the command that repeats each case)\n", filepath.Join(out, deployment.ReportFile), deployment.TableFile)
		}
		return answer, nil
	})
}

// setGoals gives a test the goals of the flags. As in a sweep, those of the scenario apply if there are none.
func setGoals(t *deployment.Test, flags []string, s *scenario.Scenario) error {
	if len(flags) > 0 {
		return t.SetGoals(flags)
	}
	if err := t.SetGoals(s.Goals); err != nil {
		return fmt.Errorf("%w\nthe goals come from the scenario %s; --goal replaces them, and --set goals=null drops them", err, s.Name)
	}
	return nil
}

func (c *command) printDeployments(r *deployment.Results, verbose bool) {
	if r.Goal != nil {
		fmt.Fprintln(c.Out, cli.Wrapped(r.Goal.Line))
	}
	fmt.Fprintln(c.Out, cli.Wrapped(r.Headline))
	if len(r.Points) == 1 {
		c.printDeployment(r.Points[0])
	} else {
		c.printCaptioned(r.Table())
		c.PrintFindings(r.FirstReasons())
		for _, p := range r.Points {
			if verbose {
				c.PrintFindings([]string{p.Label + ": " + p.Headline})
				c.printDeployment(p)
			}
		}
	}

	method := r.Method()
	if len(r.Points) > 1 {
		method = append(method, "--verbose prints all cases.")
	}
	c.PrintFindings([]string{strings.Join(method, " ")})
	for _, note := range r.Notes {
		fmt.Fprintln(c.Out, cli.Wrapped("warning: "+note))
	}
	for _, p := range r.Points {
		if p.Downtime != nil && p.Downtime.Sweep != "" {
			fmt.Fprintf(c.Out, "this sweep measures the downtime%s:\n  %s\n", strings.TrimSuffix(" of "+p.Label, " of "), p.Downtime.Sweep)
		}
	}
	for _, p := range r.Points {
		if row := p.Worst(); row.Violated != "" {
			fmt.Fprintf(c.Out, "repeat the violation:\n  %s\n", row.Command)
			break
		}
	}
}

func (c *command) printDeployment(p *deployment.Point) {
	c.printCaptioned(p.Table())
	c.PrintFindings(p.Reasons())
	if d := p.Downtime; d != nil {
		c.printGrid(d.Table())
		c.PrintFindings([]string{strings.Join(d.Findings(), " ")})
	}
	c.PrintFindings(p.Setup)
}

func (c *command) printGrid(g *report.Grid) { c.PrintAccount(&scenario.Account{Table: g}) }

// printCaptioned prints a table, and its caption below it.
func (c *command) printCaptioned(g *report.Grid) {
	c.printGrid(g)
	fmt.Fprintln(c.Out, "  "+g.Caption)
}
