package explore

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	search "lightcone/sim/explore"
)

// exploring holds the flags of explore.
type exploring struct {
	explore.Settings
	bounds    explore.Bounds
	megabytes int
	symmetric []int
	time      time.Duration
	set       []string
	out       string
	json      bool
}

// budgetFlag is the flag that limits one kind of fault.
type budgetFlag struct {
	name, about string
	count       *int
}

func budgetFlags(b *explore.Budget) []budgetFlag {
	return []budgetFlag{
		{"crashes", "crashes (of any duration)", &b.Crashes},
		{"pauses", "pauses (of any duration)", &b.Pauses},
		{"partitions", "partitions that cut one server off from the others", &b.Partitions},
		{"losses", "lost messages", &b.Losses},
		{"duplicates", "duplicated messages", &b.Duplicates},
		{"late", "messages delayed beyond the network's maximum latency", &b.Late},
		{"byzantine", "Byzantine servers", &b.Liars},
	}
}

// Command returns the command explore.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	var x exploring
	cmd := &cobra.Command{
		Use:   "explore [SCENARIO]",
		Short: "Model-check a small scenario by trying all of its runs",
		Long: `With --untimed, any message may arrive next or never, and any timer may fire. The search deepens by the number of timeouts
and faults in a run, until it has completed --timeouts or reaches a limit. Use it unless safety depends on time.

Otherwise, try every order of messages, timers and writes that the scenario's latencies and clocks allow. That search is
breadth-first and uses all cores.

The default budget is one fault of each kind that the scenario injects at random. If a check fails, the failing run is written
to a directory, with a repro, a failure summary and a space-time diagram. Start with 2 to 4 nodes.

Exit codes: 0 the search was exhaustive or completed --timeouts, and nothing failed; 1 a check failed; 3 nondeterminism; 4 a
search limit was reached, a check is undecided, or the search has a blind spot or omits a fault or a check of the scenario.`,
		Args: cli.OneScenario,
		RunE: func(cmd *cobra.Command, args []string) error { return c.exploreScenario(cmd, cli.ScenarioArg(args), x) },
	}
	f := cmd.Flags()
	f.SortFlags = false
	f.StringArrayVar(&x.set, "set", nil, "override a scenario value: --set nodes=3 (repeatable)")
	x.addUntimedFlags(cmd)
	for _, b := range budgetFlags(&x.Budget) {
		f.IntVar(b.count, b.name, 0, "maximum number of "+b.about+" in a run")
	}
	f.StringArrayVar(&x.One, "one", nil, "also check that no two nodes have this role at once: --one primary (repeatable)")
	f.Uint64Var(&x.Seed, "seed", 1, "seed for the choices that are not explored, such as the random numbers of processes")
	f.IntVar(&x.bounds.Depth, "depth", search.DefaultDepth, "stop when runs reach this many steps")
	f.IntVar(&x.bounds.States, "states", search.DefaultStates, "stop after visiting this many states; no default limit with --untimed")
	f.IntVar(&x.megabytes, "memory", search.DefaultMemory/1e6, "stop when the stored states take this many MB (default with --untimed: 1000); the process uses two to three times as much")
	f.DurationVar(&x.time, "time", 0, "stop after this much real time (the only limit that depends on the machine)")
	f.BoolVar(&x.Strict, "strict", false, "check that processes follow the simulator's rules (slower, same digest)")
	f.StringVarP(&x.out, "out", "o", "", "directory for the results (default out/SCENARIO-explored, if a run fails)")
	f.BoolVar(&x.json, "json", false, "print the result as JSON")
	return cmd
}

// validate reports all flags that are out of range.
func (x *exploring) validate(cmd *cobra.Command) error {
	var errs []error
	within := func(name string, got, least int) {
		if cmd.Flags().Changed(name) && (got < least || got > math.MaxInt32) {
			errs = append(errs, fmt.Errorf("lightcone: --%s is %d, want %d to %d", name, got, least, math.MaxInt32))
		}
	}
	for _, b := range budgetFlags(&x.Budget) {
		within(b.name, *b.count, 0)
	}
	within("depth", x.bounds.Depth, 1)
	within("states", x.bounds.States, 1)
	within("memory", x.megabytes, 1)
	within("timeouts", x.bounds.Timeouts, 1)
	errs = append(errs, x.validateUntimed(cmd))
	if cmd.Flags().Changed("time") && x.time <= 0 {
		errs = append(errs, fmt.Errorf("lightcone: --time is %v, want more than 0s", x.time))
	}
	return errors.Join(errs...)
}

// world returns the model to explore. Fault limits that no flag sets come from the scenario.
func (x *exploring) world(cmd *cobra.Command, s *scenario.Scenario) (*explore.World, error) {
	usual := explore.SettingsOf(s).Budget
	if x.Untimed && slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.Kind == "crash" }) {
		usual.Crashes = 1 // also for a crash at a fixed time
	}
	for i, b := range budgetFlags(&x.Budget) {
		if !cmd.Flags().Changed(b.name) {
			*b.count = *budgetFlags(&usual)[i].count
		}
	}
	return explore.New(s, x.Settings)
}

func (c *command) exploreScenario(cmd *cobra.Command, arg string, x exploring) error {
	if err := x.validate(cmd); err != nil {
		return cli.Usage(cmd, err)
	}
	s, _, err := c.Catalog.Open(arg, x.set...)
	if err != nil {
		return err
	}
	c.SayWhichScenario(s)
	if x.Untimed {
		x.applyUntimedDefaults(cmd)
	}
	dir, dirErr := c.Destination(x.out, filepath.Join("out", s.Name+"-explored"), resultdir.Exploration)
	w, err := x.world(cmd, s)
	if err := errors.Join(err, dirErr); err != nil {
		return err
	}
	found, err := c.exploreWorld(w, x)
	if err != nil {
		return err
	}
	c.Code = cli.ExitCode(found.Verdict)
	if found.Verdict == sim.Unseen { // the invariants may hold only because the protocol never did its work
		c.Code = cli.ExitUndecided
	}
	var files []result.File
	if found.Run != nil || x.out != "" {
		if files, err = found.ResultFiles(); err != nil {
			return err
		}
		if err := c.Save(dir, files); err != nil {
			return err
		}
	}
	if x.json {
		_, err = c.Out.Write(result.Indented(found.Summary(cli.Paths(dir, files))))
		return err
	}
	c.explored(found)
	if found.Run != nil {
		fmt.Fprintf(c.Out, "\nreplay: %s\n", c.CommandOn("replay", filepath.Join(dir, "repro.json")))
	}
	if files != nil {
		c.PrintFiles(dir, files)
	}
	return nil
}

// exploreWorld runs the search, and shows its progress if standard error is a terminal.
func (c *command) exploreWorld(w *explore.World, x exploring) (*explore.Explored, error) {
	began, shown, shows := time.Now(), time.Now(), cli.IsTerminal(c.Err)
	if shows {
		defer fmt.Fprint(c.Err, "\r\x1b[K")
	}
	x.bounds.Memory = int64(x.megabytes) * 1e6
	cli.SetGCPercent(cli.GarbageUsual)
	if x.Untimed {
		return c.exploreUntimed(w, x)
	}
	return w.Explore(x.bounds, func(visits, depth int) bool {
		if shows && time.Since(shown) >= 200*time.Millisecond {
			shown = time.Now()
			fmt.Fprintf(c.Err, "\r\x1b[K%s: %d visits, depth %d", w.Scenario.Name, visits, depth)
		}
		return x.time == 0 || time.Since(began) < x.time
	})
}

// explored prints the result of an exploration.
func (c *command) explored(e *explore.Explored) {
	paint := cli.Painter(cli.UsesColor(c.Out))
	fmt.Fprintf(c.Out, "%s  %s  %s\n\n", e.World.Scenario.Name, paint.Verdict(e.Verdict), howItEnded(e))
	if e.Failure != nil {
		c.printSteps(e.Run)
		fmt.Fprintf(c.Out, "%s: %s\n", runs.CheckLabel(e.Failure.Name), e.Failure.Detail)
	} else {
		t := cli.Table{}
		for _, claim := range e.Claims {
			t.Row(runs.CheckLabel(claim.Name), paint.Verdict(claim.Verdict), claim.Detail)
		}
		if len(e.Claims) == 0 {
			t.Row("there are no properties to check, except that no handler panics")
		}
		c.PrintTable(t)
	}
	if e.Untimed != nil {
		c.printOrders(e)
	} else {
		fmt.Fprintf(c.Out, "\nstates %d  visits %d  steps tried %d  depth %d\n", e.States, e.Visits, e.Steps, e.Depth)
	}
	if p := e.Pasts; p != nil {
		fmt.Fprintf(c.Out, "including histories, for properties that depend on the past: states %d  visits %d  depth %d\n", p.States, p.Visits, p.Depth)
	}
	if varied := e.World.Varied(); len(varied) > 0 {
		fmt.Fprintf(c.Out, "varied: %s\n", strings.Join(varied, ", "))
	}
	for _, what := range e.Fixed {
		fmt.Fprintf(c.Out, "fixed: %s\n", what)
	}
	for _, what := range e.World.LeftOut {
		fmt.Fprintf(c.Out, "not modeled: %s\n", what)
	}
	if e.Untimed != nil {
		c.printUnchecked(e)
	}
}

// howItEnded describes how an exploration ended: whether it was exhaustive, or what stopped it.
func howItEnded(e *explore.Explored) string {
	switch {
	case e.Untimed != nil:
		return howUntimedEnded(e)
	case e.Run != nil:
		return "in a run of " + prose.Count(e.Run.Length(), "step")
	case e.Exhaustive:
		return "exhaustive"
	case e.Bound == "":
		return "not exhaustive"
	case e.Bound == search.PendingBound || e.Bound == search.ChoicesBound:
		return fmt.Sprintf("not exhaustive: a state has too many %s, want fewer nodes or faults", e.Bound)
	}
	return fmt.Sprintf("not exhaustive: bounded by --%s", e.Bound)
}

// printSteps prints the steps of a run, if r is not nil.
func (c *command) printSteps(r *search.Run) {
	if r != nil {
		fmt.Fprintf(c.Out, "%s\n\n", strings.Join(r.Story(), "\n"))
	}
}
