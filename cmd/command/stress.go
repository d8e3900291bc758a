package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/stress"
	"lightcone/experiments/batch"
	"lightcone/experiments/report"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/prose"
	"lightcone/sim/amount"
)

// stressFlags holds the flags of stress.
type stressFlags struct {
	stress.Options
	set              []string
	seeds, slow, out string
	loads            []string
	workers          int
	json             bool
}

func (c *command) stress() *cobra.Command {
	var f stressFlags
	cmd := &cobra.Command{
		Use:   "stress [SCENARIO]",
		Short: "Find what breaks first in a system of services",
		Long: `Try each service dead, one of its instances dead, each service slow, and the load rising. Rank the outcomes by the share of
bad operations: those that fail, never finish, are degraded, or take longer than the latency objective.

The scenario's own faults and its vary section are ignored, and a load that changes over time is held at its peak. Each row of
stress.csv has the lightcone run command that repeats it. The output is the same for any number of cores.

If the scenario has settings that lightcone import marked as assumed, the findings that depend on them are conditions, and the
first lines ask the questions whose answers change the findings most.

The exit code is 1 if a run violates a check, for example by losing an acknowledged message.`,
		Example: `  lightcone stress three-tier
  lightcone stress shop.yaml --slo 300ms --slow 5 --set services.db.instances=2`,
		Args: oneScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.parse(cmd); err != nil {
				return usage(cmd, err)
			}
			return c.stressScenario(theScenario(args), f)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.SLO, "slo", 0, "latency objective (default: twice the p99 without faults, for each entry point)")
	flags.StringVar(&f.slow, "slow", strconv.Itoa(stress.DefaultSlow), "factor by which a slow service is slower")
	flags.DurationVar(&f.For, "for", 0, "length of each fault (default: about 10s, adjusted to the load and to the system's timers)")
	flags.StringSliceVar(&f.loads, "load", nil, "load steps, as multiples of the scenario's load: --load 1.5,2,4 (default: steps up to and past saturation)")
	flags.StringVar(&f.seeds, "seeds", strconv.Itoa(stress.DefaultSeeds), "seeds for every case: a count starting at 1, or a range such as 101..120")
	flags.StringArrayVar(&f.set, "set", nil, "override a scenario value: --set services.db.instances=2 (repeatable)")
	flags.StringVarP(&f.out, "out", "o", "", "directory for the results (default out/SCENARIO-stress)")
	flags.IntVar(&f.workers, "workers", 0, "number of concurrent runs (default: the number of cores)")
	flags.BoolVar(&f.json, "json", false, "print summary.json, with the paths of the files")
	return cmd
}

// Limits on the flags of stress.
const (
	mostStressSeeds  = 10_000
	mostStressFactor = 10_000
	mostStressSteps  = 50
	longestStress    = 30 * 24 * time.Hour
)

// parse fills in the options, and reports all invalid flags.
func (f *stressFlags) parse(cmd *cobra.Command) error {
	var errs []error
	bad := func(flag string, got any, want string) {
		errs = append(errs, fmt.Errorf("lightcone: --%s is %v, want %s", flag, got, want))
	}
	factor := func(flag, text string) float64 {
		x, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(text), "x"), 64)
		if err != nil || !(x > 1 && x <= mostStressFactor) {
			bad(flag, strconv.Quote(text), fmt.Sprint("a factor above 1 and at most ", mostStressFactor))
		}
		return x
	}
	duration := func(flag string, d, least time.Duration) {
		if cmd.Flags().Changed(flag) && (d < least || d > longestStress) {
			bad(flag, d, fmt.Sprintf("a duration from %v to 30 days", least))
		}
	}
	duration("slo", f.SLO, time.Microsecond)
	duration("for", f.For, time.Millisecond)
	f.Slow = factor("slow", f.slow)
	for _, text := range f.loads {
		f.Loads = append(f.Loads, factor("load", text))
	}
	if len(f.loads) > mostStressSteps {
		bad("load", prose.Count(len(f.loads), "step"), fmt.Sprint("at most ", mostStressSteps))
	}
	span := f.seeds
	if !strings.Contains(span, "..") { // a count
		span = "1.." + span
	}
	first, last, err := amount.Range(span)
	if err != nil || last <= first || last-first >= mostStressSeeds {
		bad("seeds", strconv.Quote(f.seeds), fmt.Sprintf("2 to %d seeds, as a count or a range such as 101..120; one seed gives no confidence interval", mostStressSeeds))
	}
	f.FirstSeed, f.Seeds = first, int(last-first+1)
	if f.workers < 0 {
		bad("workers", f.workers, "0 or more")
	}
	return errors.Join(errs...)
}

func (c *command) stressScenario(arg string, f stressFlags) error {
	s, _, err := c.catalog.Open(arg, f.set...)
	if err != nil {
		return err
	}
	out := filepath.Clean(cmp.Or(f.out, filepath.Join("out", s.Name+"-stress")))
	if err := result.CanSave(out); err != nil {
		return err
	}
	f.Watch = monitorMany(cores(f.workers))
	done := c.busy(s.Name + "  measuring the baseline")
	t, err := stress.New(s, f.Options)
	done()
	if err != nil {
		return err
	}
	task := t.Task()
	journal := out + ".partial-" + task.Key[:8]
	var records batch.Records
	ok, err := c.work(batchJob{name: s.Name, dir: journal, again: "run the same command to resume", unit: "run"}, f.workers, nil, func(ctx context.Context, o batch.Options) (err error) {
		records, err = batch.Run(ctx, journal, task, o)
		return err
	})
	if !ok {
		return err
	}
	baseline := filepath.Join(out, stress.BaselineFile)
	if strings.HasPrefix(baseline, "-") {
		baseline = "./" + baseline
	}
	r, err := t.Results(records, c.commandOn("run", baseline))
	if err != nil {
		return err
	}
	files, err := c.saveResults(out, r)
	if err = errors.Join(err, batch.Remove(journal)); err != nil {
		return err
	}
	if slices.ContainsFunc(r.Rows(), func(row *stress.Row) bool { return row.Violated != "" }) {
		c.code = exitFailed
	}
	if f.json {
		r.Files = paths(out, files)
		_, err = c.out.Write(result.Indented(r))
		return err
	}
	c.printStress(r)
	c.where(out, files)
	return nil
}

// mostStressRows limits the printed ranking.
const mostStressRows = 20

func (c *command) printStress(r *stress.Results) {
	cases := len(r.Rows())
	fmt.Fprintf(c.out, "%s  %d cases x %d seeds = %d runs\n", r.Scenario, cases, r.Seeds, cases*r.Seeds)
	c.findings(r.Headline)
	c.findings(r.Findings)
	c.findings([]string{r.Method()})
	grid := func(g *report.Grid) { c.account(&scenario.Account{Table: g}) }
	grid(r.FaultTable(mostStressRows))
	c.findings(r.Legend(mostStressRows))
	if loads := r.LoadTable(); len(loads.Rows) > 0 {
		fmt.Fprintf(c.out, "\n%s:\n", loads.Caption)
		grid(loads)
	}
	c.notes(r.Notes)
	if worst := r.Worst(); worst != nil {
		fmt.Fprintf(c.out, "\nrepeat %s (stress.csv has the command for every row):\n  %s\n", worst.Name, worst.Command)
	}
}
