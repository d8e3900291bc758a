package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/realcode/gotest"
)

const defaultTestRuns = 20

// Command returns the command test.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var o gotest.Options
	var count uint64
	cmd := &cobra.Command{
		Use:   "test [PACKAGE...] [-- ARGUMENT...]",
		Short: "Find the flaky tests of a Go module, by running its tests under simulation",
		Long: `Run the existing tests of Go packages in virtual time, once for each seed. A seed determines the schedule of the goroutines, so a
failure replays exactly, and is shrunk to the few switches that matter. The module needs no change. The command needs Linux and Go.

Flags may have one hyphen, as for go test. Arguments after -args or -- go to the test binary.

Exit codes: 0 all tests pass; 1 a test fails; 2 an error; 3 a test is nondeterministic; 4 a test cannot be simulated, or none has run.
--fail-on chooses the problems that count.
With --repro after a change: 0 the failure is not found again; 1 it is still there; 4 undecided.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Packages = args
			if dash := cmd.ArgsLenAtDash(); dash >= 0 {
				o.Packages = args[:dash]
				o.Args = args[dash:]
			}
			if err := settleTestFlags(&o, cmd.Flags(), count); err != nil {
				return cli.Usage(cmd, err)
			}
			return c.runGoTests(o)
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&o.Runs, "runs", defaultTestRuns, "number of seeds to try with each test; 1 with --seed, and no limit with --hunt")
	f.Uint64Var(&o.FirstSeed, "seed", 1, "replay this seed; with --runs or --hunt, start with it")
	f.DurationVar(&o.Hunt, "hunt", 0, "try seeds for this much real time, such as 10m")
	f.DurationVar(&o.Budget, "budget", 0, "real time for the whole command, builds included, such as 5m; costly tests then get fewer seeds")
	f.StringVar(&o.Since, "since", "", "run only the packages that the changes since this git `revision` can affect, with more seeds for changed tests")
	f.StringSliceVar(&o.FailOn, "fail-on", nil, "fail only on these `classes`, each of which may end in :changed (default all): "+strings.Join(gotest.Classes(), ", ")+", or none; order:once leaves out failures that need -count=2")
	f.StringVar(&o.JUnit, "junit", "", "write a JUnit report to this `file`")
	f.BoolVar(&o.GitHub, "github", false, "print annotations for GitHub Actions")
	f.BoolVar(&o.Sleeps, "sleeps", false, "write a patch of sleeps for each failure, and try it under plain go test, where it can reach real files and servers")
	f.StringSliceVar(&o.Order, "order", nil, "run only these top-level `tests`, in this order and in one process")
	f.BoolVar(&o.NoOrders, "no-orders", false, "skip the runs of a package's tests in one process, which find dependence on order; a single seed has none")
	f.StringVar(&o.Repro, "repro", "", "replay the failure in this `file` or, if the code has changed, confirm its fix")
	f.StringVar(&o.Known, "known", "", "count the failures that this `file` lists, but do not fail on them")
	f.StringVar(&o.WriteKnown, "write-known", "", "add the failures to this `file`, for --known")
	f.BoolVar(&o.Leaks, "leaks", false, "also fail a test whose goroutines stay blocked forever")
	f.StringVar(&o.Scheduler, "scheduler", "", "use one scheduler instead of all: "+strings.Join(gotest.Schedulers(), ", "))
	f.IntVar(&o.Shrink, "shrink", 2000, "maximum number of runs to spend on minimizing a failure; 0 turns minimizing off")
	f.BoolVar(&o.Plain, "plain", false, "run a test that always fails under plain go test too, where it can reach real files and servers")
	f.BoolVar(&o.Debug, "debug", false, "print the command that replays a failure under Delve")
	f.IntVarP(&o.Workers, "workers", "p", 0, "number of runs at once (default one for each core)")
	f.StringVarP(&o.Out, "out", "o", "", "directory for logs and diagrams (default lightcone-tests-UID in the temporary directory)")
	f.StringVar(&o.Run, "run", "", "run only the tests that match this regular expression")
	f.StringVar(&o.Skip, "skip", "", "skip the tests that match this regular expression")
	f.BoolVar(&o.Race, "race", false, "detect data races in every seed; by default only a few seeds do, and with --race=false none")
	f.StringVar(&o.Tags, "tags", "", "build tags, separated by commas")
	f.BoolVar(&o.Short, "short", false, "tell long tests to shorten their run time")
	f.DurationVar(&o.Timeout, "timeout", gotest.DefaultTimeout, "virtual time after which a test hangs; 0 means a day")
	f.IntVar(&o.Parallel, "parallel", 0, "number of tests that call t.Parallel to run at once (default 4)")
	f.BoolVar(&o.FailFast, "failfast", false, "stop at the first failure")
	f.Uint64Var(&count, "count", 1, "if above 1, the same as --runs")
	f.StringVar(&o.LDFlags, "ldflags", "", "flags for the linker")
	f.StringVar(&o.Mod, "mod", "", "module mode: readonly or vendor")
	f.String("vet", "", "ignored, since the command does not run go vet")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "print every test with its output")
	f.BoolVar(&o.JSON, "json", false, "print the events of go test -json, with one result for each test")
	return cmd
}

// notWithRepro lists the flags that a repro has saved, and then those that apply only to a survey.
var notWithRepro = []string{
	"seed", "run", "skip", "race", "short", "tags", "parallel", "timeout", "scheduler", "leaks", "order",
	"json", "plain", "failfast", "write-known", "since", "fail-on", "junit", "github", "no-orders",
}

// settleTestFlags checks the flags, and applies the defaults that depend on other flags.
func settleTestFlags(o *gotest.Options, f *pflag.FlagSet, count uint64) error {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("lightcone: "+format, args...))
	}
	switch {
	case f.Changed("runs") && o.Runs == 0:
		bad("--runs is 0, want at least 1")
	case f.Changed("runs"):
	case count > 1:
		o.Runs = count
	case o.Hunt > 0, o.Repro != "":
		o.Runs = 0
	case f.Changed("seed"):
		o.Runs = 1
	}
	o.NoRaceSeeds = f.Changed("race")
	for name, limit := range map[string]time.Duration{"hunt": o.Hunt, "budget": o.Budget} {
		if f.Changed(name) && limit <= 0 {
			bad("--%s is %v, want a positive duration such as 10m", name, limit)
		}
	}
	for name, empty := range map[string]bool{"since": o.Since == "", "fail-on": len(o.FailOn) == 0, "order": len(o.Order) == 0} {
		if f.Changed(name) && empty {
			bad("--%s is empty; give it a value, or leave it out", name)
		}
	}
	for i, class := range o.FailOn {
		o.FailOn[i] = strings.TrimSpace(class)
	}
	if err := o.CheckFailOn(); err != nil {
		bad("%w", err)
	}
	if o.FailFast && len(o.FailOn) > 0 {
		bad("--failfast cannot be used with --fail-on, since it stops before a failure has its class")
	}
	for name, negative := range map[string]bool{"timeout": o.Timeout < 0, "shrink": o.Shrink < 0, "workers": o.Workers < 0, "parallel": o.Parallel < 0} {
		if negative {
			bad("--%s is %v, want 0 or more", name, f.Lookup(name).Value)
		}
	}
	if all := gotest.Schedulers(); o.Scheduler != "" && !slices.Contains(all, o.Scheduler) {
		bad("--scheduler is %q, want one of %s", o.Scheduler, strings.Join(all, ", "))
	}
	if o.Mod != "" && o.Mod != "readonly" && o.Mod != "vendor" {
		bad("--mod is %q, want readonly or vendor, since the command does not change go.mod", o.Mod)
	}
	if o.Repro != "" && len(o.Packages)+len(o.Args) > 0 {
		bad("--repro takes no packages or arguments, since the file has them")
	}
	for _, name := range notWithRepro {
		if o.Repro != "" && f.Changed(name) {
			bad("--%s cannot be used with --repro", name)
		}
	}
	slices.SortFunc(problems, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(problems...)
}

func (c *command) runGoTests(o gotest.Options) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	o.Command = c.Invocation
	o.Stdout = c.Out
	o.Stderr = c.Err
	o.Terminal = c.ShowsProgress()
	verdict, err := gotest.Run(ctx, o)
	switch {
	case errors.Is(err, gotest.ErrBuild):
		c.Code = cli.ExitUsage
	case err != nil:
		return fmt.Errorf("lightcone test: %w", err)
	default:
		c.Code = cli.ExitCode(verdict)
	}
	return nil
}

// GoStyle rewrites the arguments of the command test, whose flags may be written as for go test: -run is --run, and -args
// is --.
func GoStyle(test *cobra.Command, args []string) []string {
	args = slices.Clone(args)
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		if args[i] == "-args" || args[i] == "--args" {
			args[i] = "--"
			break
		}
		if !strings.HasPrefix(args[i], "-") {
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimLeft(args[i], "-"), "test."), "=")
		f := test.Flags().Lookup(name)
		if len(name) == 1 {
			f = test.Flags().ShorthandLookup(name)
		}
		if f != nil {
			name = f.Name
		} else if len(name) <= 1 {
			continue
		}
		args[i] = "--" + name
		if hasValue {
			args[i] += "=" + value
		} else if f != nil && f.NoOptDefVal == "" {
			i++ // its value may start with a hyphen too
		}
	}
	return args
}
