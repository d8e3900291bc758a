package command

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/cmd/internal/scenarios/huntplan"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
)

// planFile is the file that plan writes, and that run --shard and merge read.
const planFile = "plan.json"

func (c *command) plan() *cobra.Command {
	var g gridFlags
	var h huntPlanFlags
	var out string
	cmd := &cobra.Command{
		Use:   "plan [SCENARIO | PACKAGE] --out DIR",
		Short: "Plan a sweep or a hunt to run in shards on several machines",
		Long: `Write a sweep or a hunt to DIR/plan.json, so that any number of machines can share its runs:

  1. lightcone plan SCENARIO --out DIR
  2. lightcone run DIR --shard 0/4, and likewise 1/4, 2/4 and 3/4, one on each machine
  3. lightcone merge DIR, once all shards have finished

The results of a sweep are identical to those of lightcone sweep. With --hunt, the shards run every seed, and the merge
minimizes what they found.

With --hunt and --run, the argument is a Go package whose tests use clustertest. The test is built into DIR, so the shards need
no Go toolchain. Arguments after -- are passed to the test.

experiments/cluster has templates for Slurm, Kubernetes, GNU parallel and CI job matrices.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			goTest := cmd.Flags().Changed("run")
			if dash := cmd.ArgsLenAtDash(); goTest && dash >= 0 {
				h.test.Args = args[dash:]
				args = args[:dash]
			}
			if goTest && len(args) > 1 {
				return cli.ExactArgs(1, "1: a Go package; put the test's own flags after --")(cmd, args)
			}
			if err := cli.OneScenario(cmd, args); err != nil && !goTest {
				return err
			}
			err := h.check(cmd)
			if out == "" {
				err = errors.Join(err, errors.New("lightcone: --out is missing, want a directory for the plan"))
			}
			if err != nil {
				return cli.Usage(cmd, err)
			}
			if h.hunt {
				return c.planHunt(cmd, cli.ScenarioArg(args), g, h, out)
			}
			return c.planSweep(cli.ScenarioArg(args), g, out)
		},
	}
	g.flags(cmd)
	h.flags(cmd)
	cmd.Flags().StringVarP(&out, "out", "o", "", "directory for the plan and the shards")
	return cmd
}

func (c *command) planSweep(arg string, g gridFlags, dir string) error {
	s, err := g.open(c.Catalog, arg)
	if err != nil {
		return err
	}
	c.SayWhichScenario(s.Scenario)
	if err := c.checkPlanDir(dir, s.Key(), s.Task().About); err != nil {
		return err
	}
	for _, warning := range s.Scenario.SetInVain() {
		fmt.Fprintln(c.Out, c.Wrapped("warning: "+warning))
	}
	fmt.Fprint(c.Out, settings.DerivedLines(c.Env, s.Derived()))
	e := s.Extent()
	s.Watch = cli.MonitorMany(1) // the estimate executes runs
	cost, err := estimate(s.Task(), e)
	if err == nil && !g.yes {
		err = allowed(s.Scenario.Name, e, cost, 1000)
	}
	if err == nil {
		err = s.Check()
	}
	if err != nil {
		return err
	}
	description := s.Scenario.Name + "  " + workOf(s)
	if e.IsSearch { // a round needs the results of the one before
		description += " for at most " + prose.Count(e.Points, "shard")
	}
	return c.savePlan(dir, s.Plan().JSON(), description, cost.time)
}

// checkPlanDir returns an error if dir holds a plan with another key. about describes the wanted plan.
func (c *command) checkPlanDir(dir, key string, about []string) error {
	there, err := openPlan(c.Catalog, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	thereKey, thereAbout := there.identity()
	if thereKey == key {
		return nil
	}
	other := &batch.MismatchError{Name: filepath.Join(dir, planFile), Differences: batch.Differences(thereAbout, about)}
	return fmt.Errorf("%w\nlightcone: choose another directory with --out", other)
}

// savePlan writes a plan file, and prints the next steps. cost is the estimated time on one core.
func (c *command) savePlan(dir string, plan []byte, description string, cost time.Duration) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("lightcone: cannot create %s: %w", dir, err)
	}
	name := filepath.Join(dir, planFile)
	if err := result.SaveFile(name, plan); err != nil {
		return err
	}
	fmt.Fprintf(c.Out, "%s, about %s on one core\n", description, cli.RoughDuration(cost))
	fmt.Fprintf(c.Out, "plan in %s\n", name)
	fmt.Fprintf(c.Out, "each shard: %s --shard INDEX/COUNT\n", c.CommandOn("run", dir))
	fmt.Fprintf(c.Out, "then:       %s\n", c.CommandOn("merge", dir))
	return nil
}

// planned is the contents of a plan file: either a sweep or a hunt.
type planned struct {
	sweep *sweep.Sweep
	hunt  *huntplan.Plan
	dir   string // the directory that holds the shards
}

// identity returns the plan's key, and its description for people.
func (p planned) identity() (key string, about []string) {
	if p.hunt != nil {
		return p.hunt.Key, p.hunt.About()
	}
	return p.sweep.Key(), p.sweep.Task().About
}

// openPlan reads a plan. arg is the plan file or its directory.
func openPlan(c *scenario.Catalog, arg string) (planned, error) {
	name := arg
	if info, err := os.Stat(arg); err == nil && info.IsDir() {
		name = filepath.Join(arg, planFile)
	}
	p := planned{dir: filepath.Dir(name)}
	data, err := document.ReadFile(name, sweep.MaxPlanSize)
	if err != nil {
		return p, err
	}
	if huntplan.Is(data) {
		p.hunt, err = huntplan.Read(name, data)
	} else {
		p.sweep, err = sweep.ReadPlan(c, name, data)
	}
	return p, err
}

// requirePlan is like openPlan, but explains what to do if there is no plan.
func requirePlan(c *scenario.Catalog, arg string) (planned, error) {
	p, err := openPlan(c, arg)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("lightcone: %s has no %s, want a directory written by lightcone plan", arg, planFile)
	}
	return p, err
}
