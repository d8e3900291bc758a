package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	explorecommand "lightcone/cmd/internal/commands/explore"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/input/document"
	"lightcone/internal/realcode/gotest"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/text/quote"
	"lightcone/sim"
)

// checkReplay is the name of the check that compares a replay's digest with the recorded one.
const checkReplay = "replay"

// replayFlags holds the flags of replay.
type replayFlags struct {
	inspectFlags
	set     []string
	known   string
	budget  time.Duration
	json    bool
	steps   bool
	strict  bool
	verbose bool
	workers int
}

func (c *command) replay() *cobra.Command {
	var f replayFlags
	cmd := &cobra.Command{
		Use:   "replay REPRO",
		Short: "Replay a saved run, or confirm that its failure is fixed",
		Long: `Replay the run that a repro.json describes. If the same build gives another run, print the first event that differs and exit
with code 3.

If the code, the simulator or a setting has changed, look for the repro's failure in widening steps: the exact run, the seeds
that failed, fresh seeds with the minimized faults, fresh seeds with the same settings, and the hunt that found it. The last three
take turns, so an interrupt still gives their counts. The exit code is then 0 if the failure was not found again, 1 if it still
occurs or the change has brought a new safety failure, and 4 if the runs cannot tell. Other failures are only listed.`,
		Args: cli.ExactArgs(1, "1: a repro.json written by run, hunt or explore"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(cmd, args[0]); err != nil {
				return err
			}
			if f.budget <= 0 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --budget is %v, want more than 0s", f.budget))
			}
			if f.steps && f.json {
				return cli.Usage(cmd, errors.New("lightcone: --steps prints text, so leave out --json"))
			}
			if f.workers < 0 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --workers is %d, want 1 or more", f.workers))
			}
			return c.Interruptible(func() error { return c.replayFile(args[0], f) })
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.set, "set", nil, "override a value of the repro's scenario, to try a fix in the settings (repeatable)")
	flags.DurationVar(&f.budget, "budget", defaultRecheckBudget, "real time for the whole replay of a failure after a change, without building")
	flags.StringVar(&f.known, "known", "", "file of known failures, which do not count as new after a change")
	flags.IntVar(&f.workers, "workers", 0, "number of concurrent runs (default: the number of cores)")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print every check and every metric, with its id")
	flags.BoolVar(&f.steps, "steps", false, "first print every fault and every step of a protocol's run, with its variables and messages")
	flags.BoolVar(&f.strict, "strict", true, "check that processes follow the simulator's rules (slower, same digest)")
	f.flags(cmd)
	return cmd
}

func (c *command) replayFile(name string, f replayFlags) error {
	data, err := document.ReadFile(name, scenario.MaxReproSize)
	if err != nil {
		return err
	}
	if explore.IsRepro(data) {
		if f.inspectFlags != (inspectFlags{}) || f.set != nil {
			return fmt.Errorf("lightcone: %s is the repro of an exploration, whose files explore writes; leave out --out, --at and --set", name)
		}
		return explorecommand.Replay(c.Env, name, data, f.json, f.strict)
	}
	if command := c.replayOfTest(name, data); command != "" {
		return fmt.Errorf("lightcone: %s is the repro of a Go test; in its package, run %s", name, command)
	}
	r, err := c.Catalog.ReadRepro(name, data)
	if err != nil {
		return err
	}
	list, err := (&hunting{known: f.known}).knownFailures()
	if err != nil {
		return err
	}
	hunt.Override(r, f.set...)
	p, err := r.Plan()
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if f.steps && p.Scenario.System() != nil {
		return fmt.Errorf("lightcone: %s has programs or services, which have no handlers to show; leave out --steps", name)
	}
	change := whatChanged(r, p.Scenario, f.set)
	var budget time.Duration // a replay that confirms no fix is a single run, which may take as long as it does
	if change != "" && r.Property != "" && f.at == 0 {
		budget = f.budget
	}
	ctx, stop := c.Within(budget)
	defer stop()
	watch := c.MonitorOne()
	if !watch.ShowsProgress {
		c.Stage("%s: repeating the exact run", name)
	}
	o, err := p.Execute(scenario.Execution{Study: studies.OrExpecting(r.Study(), p.Scenario), Strict: f.strict, Record: true, Replay: c.CommandOn("replay", name), Watch: watch})
	watch.End()
	c.Stage("")
	if err != nil {
		return err
	}
	if f.steps {
		fmt.Fprint(c.Out, strings.Join(hunt.Transcript(o), "\n"), "\n\n")
	}
	if f.at > 0 {
		return c.inspect(f.inspectFlags, r, o)
	}
	recheck := hunt.Recheck{Repro: r, Run: o, Workers: f.workers, Watch: cli.MonitorMany(cli.Cores(f.workers))}
	if recheck.FailsAgain() && r.Hunt != nil {
		r.Hunt.Check = r.Property
		o.Hunt = r.Hunt
	}
	report := runReport{Outcome: o, verbose: f.verbose}
	if f.out != "" && isAboutSteps(o) {
		report.told = hunt.AddPage(o, hasSteps(o))
	}
	saved, err := c.saveReplayed(f.inspectFlags, o) // before the comparison, whose verdict is not about this run
	if err != nil {
		return err
	}
	if change != "" && recheck.Needed() {
		return c.recheck(ctx, rechecking{Recheck: recheck, file: name, change: change, flags: f, known: list}, saved)
	}
	c.IfInterrupted(nil)
	o.Verdicts = append(o.Verdicts, compared(r, o, name, change))
	c.finish(o)
	if f.json {
		_, err = c.Out.Write(o.Summary(saved).JSON())
		return err
	}
	c.report(report)
	c.printSaved(f.inspectFlags, o, name)
	return nil
}

// everyStep returns the line of a failure summary that says how to read the whole run. It returns "" for programs and services.
func everyStep(s *scenario.Scenario, replay string) string {
	if s.System() != nil {
		return ""
	}
	return "every step: " + replay + " --steps"
}

// replayOfTest returns the command that replays the repro of a Go test, or "" for any other file.
func (c *command) replayOfTest(name string, data []byte) string {
	var header struct{ Format, Test, Digest string }
	file, err := filepath.Abs(name)
	if err != nil || json.Unmarshal(data, &header) != nil {
		return ""
	}
	goTest := "go test -run " + sweep.ShellQuoted(quote.RunPattern(header.Test))
	switch {
	case header.Format == gotest.ReproFormat:
		return c.Invocation + " test --repro " + sweep.ShellQuoted(file)
	case !strings.HasPrefix(header.Format, "lightcone kept "):
		return ""
	case header.Digest == "": // a kept case, which its test always runs
		return goTest
	}
	return goTest + " --sim.repro=" + sweep.ShellQuoted(file)
}

// compared returns the verdict on whether a replay matches its repro.
func compared(r *scenario.Repro, o *scenario.Outcome, name, change string) result.Verdict {
	d := r.Compare(o)
	if d == nil && change != "" && o.Plan.Scenario.IsExternal() {
		return result.Verdict{Name: checkReplay, Detail: "the digest matches the recorded one, although " + change}
	}
	if d == nil {
		return result.Verdict{Name: checkReplay, Detail: "the digest matches the recorded one"}
	}
	if change != "" {
		detail := change + ", so this is not the recorded run"
		return result.Verdict{Name: checkReplay, Verdict: sim.Undecided, Detail: detail}
	}
	if o.Account.Aborted {
		return result.Verdict{Name: checkReplay, Verdict: sim.Undecided, Detail: "the run has reached a limit of this machine"}
	}
	detail := differentRun(d, o)
	if divergence := firstDivergence(name, o); divergence != "" {
		detail += "\n" + divergence
	}
	return result.Verdict{Name: checkReplay, Verdict: sim.Nondeterminism, Detail: detail}
}
