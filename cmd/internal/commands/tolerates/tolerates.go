package tolerates

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt/tolerance"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/rerun"
	"lightcone/sim"
)

// toleratesFlags holds the flags of tolerates.
type toleratesFlags struct {
	set                 []string
	out                 string
	events              uint64
	maxDelay            time.Duration
	maxFaulty, maxDrift int
	maxDown             int
	json, verbose       bool
}

// Command returns the command tolerates.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var f toleratesFlags
	cmd := &cobra.Command{
		Use:   "tolerates [PROTOCOL|SCENARIO...]",
		Short: "Find out which faults a protocol tolerates",
		Long: `Hunt with one kind of fault at a time, and then with all that passed. Print a table of safety, of liveness after the
faults, and of liveness while a minority stays faulty. Then print simtest.HuntOptions that have passed a hunt.
The report has a minimized run and a diagram for each failure.

A scenario supplies its protocol, parameters, nodes, clients and checks, but not its network, faults or workload.
The exit code is that of the row without faults.`,
		Example: `  lightcone tolerates two-phase-commit three-phase-commit
  lightcone tolerates raft --set params.reads=lease`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 || cli.HasScenario(".") {
				return nil
			}
			return cli.ExactArgs(1, "a protocol such as raft, or a scenario; none if there is a "+scenario.Declared+" here")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = []string{cli.ScenarioArg(args)}
			}
			r, err := f.open(c.Catalog, args)
			if err = errors.Join(f.validate(cmd), err); err != nil {
				return cli.Usage(cmd, err)
			}
			c.SayStarters(args...)
			return c.Interruptible(func() error { return c.tabulate(r, f) })
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.set, "set", nil, "override a scenario value: --set nodes=5 (repeatable)")
	flags.Uint64Var(&f.events, "events", 0, "budget of each row (default 300000, or 600000 for a store such as raft)")
	flags.DurationVar(&f.maxDelay, "max-delay", 0, "longest delay of a timely message (default: as declared, or a tenth of a short timer)")
	flags.IntVar(&f.maxDrift, "max-drift", 0, "clock drift in parts per million (default: as declared, or 100000)")
	flags.IntVar(&f.maxFaulty, "max-faulty", 0, "most nodes that crash, omit messages, lose data or lie in one run (default: as declared)")
	flags.IntVar(&f.maxDown, "max-down", 0, "most nodes that are down at once (default: a minority for crash-stop, all for crash-recovery)")
	flags.StringVarP(&f.out, "out", "o", "", "directory for the results (default out/NAME-tolerates)")
	flags.BoolVar(&f.json, "json", false, "print summary.json, with the paths of the files")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "also print the minimized run of each failure")
	return cmd
}

func (f *toleratesFlags) validate(cmd *cobra.Command) error {
	var errs []error
	check := func(name string, isValid bool, want string) {
		if flag := cmd.Flag(name); flag.Changed && !isValid {
			errs = append(errs, fmt.Errorf("lightcone: --%s is %v, want %s", name, flag.Value, want))
		}
	}
	check("events", f.events >= 1 && f.events <= 1e12, "1 to 1e12")
	check("max-delay", adversary.IsTimeScale(f.maxDelay), "a duration from 1µs to 30 days")
	check("max-drift", f.maxDrift >= 1 && f.maxDrift <= sim.MaxDrift, fmt.Sprintf("1 to %d parts per million", sim.MaxDrift))
	check("max-down", f.maxDown >= 1, "at least 1")
	check("max-faulty", f.maxFaulty >= 1, "at least 1")
	return errors.Join(errs...)
}

// open returns results whose subjects have no tables yet.
func (f *toleratesFlags) open(catalog *scenario.Catalog, args []string) (*tolerance.Results, error) {
	r := &tolerance.Results{Format: result.ToleratesFormat, Set: f.set}
	var errs []error
	for _, arg := range args {
		s, err := tolerance.Open(catalog, arg, f.set)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		servers := cmp.Or(s.Config.Servers, s.Config.Nodes)
		if f.maxFaulty > servers {
			errs = append(errs, fmt.Errorf("lightcone: --max-faulty is %d, want at most the %d nodes of %s", f.maxFaulty, servers, arg))
		}
		o := &s.Limits
		o.Events = cmp.Or(f.events, o.Events)
		o.MaxDelay = cmp.Or(f.maxDelay, o.MaxDelay)
		o.MaxDrift = cmp.Or(f.maxDrift, o.MaxDrift)
		o.MaxDown = min(f.maxDown, servers)
		o.MaxFaulty = cmp.Or(f.maxFaulty, o.MaxFaulty)
		r.Add(s)
	}
	return r, errors.Join(errs...)
}

// tabulate makes, saves and prints the tables.
func (c *command) tabulate(r *tolerance.Results, f toleratesFlags) error {
	folder := fmt.Sprintf("%.100s-tolerates", strings.Join(r.Names(), "-"))
	out, err := c.Destination(f.out, filepath.Join("out", folder), resultdir.Tolerates)
	if err != nil {
		return err
	}
	for _, s := range r.Subjects {
		err := s.Tabulate(func(step string) { c.Stage("%s: %s", s.Name, step) })
		c.Stage("")
		if _, differs := errors.AsType[*rerun.Mismatch](err); differs {
			fmt.Fprintf(c.Err, "%s, %v\n", s.Name, err)
			c.Code = cli.ExitNondeterminism
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	c.IfInterrupted(nil)
	answer := cli.Result{Data: r, Paths: &r.Files, AsJSON: f.json, ExitCode: exitCodeWithoutFaults(r)}
	answer.Print = func([]result.File) {
		c.printTolerance(r, f.verbose)
		fmt.Fprintf(c.Out, "\nopen: %s\n", filepath.Join(out, tolerance.ReportFile))
	}
	return c.Finish(out, answer)
}

// exitCodeWithoutFaults ignores the rows with faults, since no protocol tolerates them all.
func exitCodeWithoutFaults(r *tolerance.Results) int {
	code := cli.ExitPass
	for _, s := range r.Subjects {
		verdicts := []string{s.Rows[0].Safety.Verdict, s.Rows[0].Liveness.Verdict}
		switch {
		case slices.Contains(verdicts, tolerance.Fails):
			return cli.ExitFailed
		case slices.Contains(verdicts, tolerance.Undecided), !slices.Contains(verdicts, tolerance.OK):
			code = cli.ExitUndecided
		}
	}
	return code
}

func (c *command) printTolerance(r *tolerance.Results, verbose bool) {
	fmt.Fprintf(c.Out, "%s  one kind of fault at a time\n", strings.Join(r.Names(), ", "))
	c.PrintGrid(r.Table())
	if len(r.Subjects) > 1 {
		c.PrintFindings([]string{tolerance.Legend})
	}
	for _, s := range r.Subjects {
		if verbose {
			for _, cell := range s.Cells(tolerance.Fails) {
				fmt.Fprintf(c.Out, "\n%s\n%s", s.Heading(cell), cell.Summary)
			}
		}
		c.PrintFindings(s.Remarks())
		if s.Options != nil {
			fmt.Fprintf(c.Out, "  %s\n", s.Source)
		}
	}
}
