package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/deployment"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// choice holds the flags that select a run, which run and trace share.
type choice struct {
	seed   uint64
	set    []string
	strict bool
}

func (ch *choice) flags(cmd *cobra.Command) {
	cmd.Flags().Uint64Var(&ch.seed, "seed", 1, "seed that determines every random choice in the run")
	cmd.Flags().StringArrayVar(&ch.set, "set", nil, "override a scenario value: --set network.loss=0.1 (repeatable)")
	cmd.Flags().BoolVar(&ch.strict, "strict", true, "check that processes follow the simulator's rules (slower, same digest)")
}

// plan opens the scenario and binds it to the seed.
func (ch *choice) plan(c *scenario.Catalog, arg string) (*scenario.Plan, scenario.Study, error) {
	s, study, err := c.Open(arg, ch.set...)
	if err != nil {
		return nil, nil, err
	}
	if s.Population() >= cli.BigWorld {
		cli.SetGCPercent(cli.GarbageOfBig)
	}
	p, err := s.Plan(ch.seed)
	return p, study, err
}

// runFlags holds the flags that only the run command has.
type runFlags struct {
	out, spans          string
	shrink              int
	full, json, verbose bool
	dataOnly            bool

	earlier string // what to say about earlier seeds if the run is interrupted
}

func (c *command) run() *cobra.Command {
	var ch choice
	var f runFlags
	var part partFlags
	cmd := &cobra.Command{
		Use:   "run [SCENARIO] | run DIR --shard INDEX/COUNT",
		Short: "Run a scenario once and report its verdict and metrics",
		Long: `Run a scenario with one seed, print the verdict and the main metrics, and write the full results to a directory. SCENARIO is a
protocol such as raft, a file, a folder with a scenario.yaml (by default the current one), or a built-in name (lightcone list).

If a property is violated, run also minimizes the failure and saves it as minimized.json and minimized.html. For a run of more
than 100,000 events, it prints the hunt command that does so instead.

With --shard, run one shard of a sweep that was planned in DIR. See lightcone help plan.`,
		Args: cli.OneScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			arg := cli.ScenarioArg(args)
			planned, err := part.given(cmd, arg, c.isProtocol(arg))
			switch {
			case err != nil:
				return cli.Usage(cmd, err)
			case planned:
				return c.runPart(arg, part)
			}
			return c.Interruptible(func() error { return c.runScenario(arg, ch, f) })
		},
	}
	ch.flags(cmd)
	part.flags(cmd)
	cmd.Flags().StringVarP(&f.out, "out", "o", "", "directory for the results (default out/SCENARIO-SEED)")
	cmd.Flags().StringVar(&f.spans, "spans", "", "with services: also write the run's traces to this file, as OTLP JSON Lines")
	cmd.Flags().BoolVar(&f.full, "full", false, "run ten times as many trials, in a study that runs its own trials")
	cmd.Flags().IntVar(&f.shrink, "shrink", runShrinkRuns, "maximum number of runs to spend on minimizing a failure; 0 turns minimizing off")
	cmd.Flags().BoolVarP(&f.verbose, "verbose", "v", false, "print every check, every metric with its id, and all files")
	cmd.Flags().BoolVar(&f.json, "json", false, "print the result as JSON")
	cmd.Flags().BoolVar(&f.dataOnly, "data-only", false, "like --json, but faster: write no space-time diagram or report, and do not minimize a failure")
	return cmd
}

func (c *command) runScenario(arg string, ch choice, f runFlags) error {
	p, study, err := ch.plan(c.Catalog, arg)
	if err != nil {
		return err
	}
	full := f.full
	switch p.Full = full; {
	case !full:
	case len(p.Scenario.Full) > 0 && (study == nil || len(p.Scenario.Vary) > 0):
		return fmt.Errorf("lightcone: --full does not apply to one run of %s, which is a sweep: want %s --full", p.Scenario.Name, c.CommandOn("sweep", arg))
	case study == nil || len(p.Scenario.Vary) > 0:
		return fmt.Errorf("lightcone: --full does not apply to %s, want a built-in study that has a full form: leave out --full", p.Scenario.Name)
	}
	if goals := p.Scenario.Goals; goals != nil {
		fmt.Fprintf(c.Err, "note: one run judges no goal; use %s sweep or stress for %s\n", c.Name, prose.And(goals))
	}
	_, err = c.runPlan(p, study, arg, ch, f)
	return err
}

// runPlan executes a run, saves and reports it, and minimizes a failure. arg names the scenario in the commands that it prints.
func (c *command) runPlan(p *scenario.Plan, study scenario.Study, arg string, ch choice, f runFlags) (*scenario.Outcome, error) {
	if f.shrink < 0 {
		return nil, fmt.Errorf("lightcone: --shrink is %d, want 0 or more", f.shrink)
	}
	out, err := c.Destination(f.out, filepath.Join("out", p.Scenario.Name+"-"+strconv.FormatUint(ch.seed, 10)), resultdir.Run)
	if err != nil { // fail before the run, not after it
		return nil, err
	}
	replay := c.CommandOn("replay", filepath.Join(out, "repro.json"))
	watch := c.MonitorOne()
	watch.Question = &cli.Question{Env: c.Env, Arg: arg, Options: sweep.Options{Set: ch.set}, Seed: ch.seed, CanStress: deployment.Accepts}
	how := scenario.Execution{Study: studies.OrExpecting(study, p.Scenario), Strict: ch.strict, Record: true, Replay: replay, Watch: watch}
	spans, err := openSpans(f.spans, out, p, &how)
	if err != nil {
		return nil, err
	}
	c.IfInterrupted(func() error {
		spans.discard()
		return c.Undecided(fmt.Sprintf("seed %d of %s was interrupted before it had a verdict%s", ch.seed, p.Scenario.Name, f.earlier))()
	})
	o, err := p.Execute(how)
	watch.End()
	if err != nil {
		spans.discard()
		return nil, err
	}
	watch.ExplainLimit(p, o.Result)
	r := runReport{Outcome: o, verbose: f.verbose, dir: out, replay: replay, hunt: c.huntLine(arg, out, ch, o)}
	draw := o.ResultFiles
	if f.dataOnly {
		draw = o.DataFiles
		f.shrink = 0
		f.json = true
	}
	minimize := f.shrink != 0 && o.Result.Events <= maxMinimizedEvents && minimizable(o)
	announce := func() error {
		if cli.ExitCode(o.Overall()) != cli.ExitPass && !f.json {
			r.announced = c.announce(r)
		}
		return nil
	}
	// Drawing a long run can take seconds, so an interrupt saves the run without its diagrams. Once the verdict has been
	// announced, no interrupt may say that there is none.
	_ = c.SaveAndThen(announce, func() error { return errors.Join(spans.finish(), c.concludeRun(r, f, nil)) })
	if r.files, err = draw(); err != nil {
		spans.discard()
		return nil, err
	}
	var next func() error
	if minimize {
		next = func() error { return c.concludeRun(r, f, nil) }
	}
	err = c.SaveAndThen(func() error { return errors.Join(spans.finish(), c.saveRun(&r)) }, next)
	if err != nil {
		return nil, err
	}
	final := r // an interrupt still reads r
	if minimize {
		if final, err = c.minimize(r, f, ch.strict); err != nil {
			return nil, err
		}
	}
	if err := c.printRun(final, f); err != nil {
		return nil, err
	}
	if spans != nil && !f.json {
		fmt.Fprintf(c.Out, "spans: %s  (%d spans)\n", f.spans, spans.Count)
	}
	return final.Outcome, nil
}

// saveRun saves the files of a run. If they had to go to another folder, the report names that one.
func (c *command) saveRun(r *runReport) (err error) {
	wanted := r.dir
	replacesOthers := holdsOtherRun(wanted, r.Plan.Seed, r.files)
	r.dir, err = c.SaveBy(resultdir.Rule{}, wanted, r.files)
	if err == nil && r.dir == wanted && replacesOthers {
		c.Note("this run has replaced the results of other settings in %s; to keep both, use --out", r.dir)
	}
	r.replay = c.replayCommand(r.dir, "repro.json")
	r.minimized.replay = c.replayCommand(r.dir, minimizedRepro)
	if r.minimized.diagram != "" {
		r.minimized.diagram = filepath.Join(r.dir, minimizedDiagram)
	}
	return err
}

// holdsOtherRun reports whether a folder has the results of another seed, or of another scenario than the one among files.
func holdsOtherRun(dir string, seed uint64, files []result.File) bool {
	var earlier struct{ Seed uint64 }
	manifest, err := os.ReadFile(filepath.Join(dir, result.ManifestName))
	if err != nil || json.Unmarshal(manifest, &earlier) != nil {
		return false
	}
	settings, _ := os.ReadFile(filepath.Join(dir, scenario.Declared)) // it has the overrides written in
	differs := func(f result.File) bool { return f.Name == scenario.Declared && !bytes.Equal(f.Data, settings) }
	return earlier.Seed != seed || slices.ContainsFunc(files, differs)
}

// printRun prints the result of a run, and sets the exit code.
func (c *command) printRun(r runReport, f runFlags) error {
	c.finish(r.Outcome)
	if f.json {
		_, err := c.Out.Write(r.Summary(cli.Paths(r.dir, r.files)).JSON())
		return err
	}
	c.report(r)
	return nil
}

// finish sets the exit code, and prints the stack trace if a process panicked.
func (c *command) finish(o *scenario.Outcome) {
	c.Code = cli.ExitCode(o.Overall())
	var e *sim.Error
	if errors.As(o.Result.Err, &e) && e.Stack != "" {
		fmt.Fprintf(c.Err, "%v\n%s", e, e.Stack)
	}
}
