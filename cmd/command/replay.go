package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"lightcone/experiments/document"
	"lightcone/experiments/explore"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
	"lightcone/sim"
)

// checkReplay is the name of the check that compares a replay's digest with the recorded one.
const checkReplay = "replay"

func (c *command) replay() *cobra.Command {
	var asJSON, strict, verbose bool
	var look inspectFlags
	cmd := &cobra.Command{
		Use:   "replay REPRO",
		Short: "Replay a saved run and verify its digest",
		Long:  "Replay the run that a repro.json describes. If the replay differs, print the first event that differs and exit with code 3.",
		Args:  exactly(1, "1: a repro.json written by run, hunt or explore"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := look.check(cmd, args[0]); err != nil {
				return err
			}
			return c.interruptible(func() error { return c.replayFile(args[0], asJSON, strict, verbose, look) })
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "print every check and every metric, with its id")
	cmd.Flags().BoolVar(&strict, "strict", false, "check that processes follow the simulator's rules (slower, same digest)")
	look.flags(cmd)
	return cmd
}

func (c *command) replayFile(name string, asJSON, strict, verbose bool, look inspectFlags) error {
	data, err := document.ReadFile(name, scenario.MaxReproSize)
	if err != nil {
		return err
	}
	if explore.IsRepro(data) {
		if look != (inspectFlags{}) {
			return fmt.Errorf("lightcone: %s is the repro of an exploration, whose files explore writes; leave out --out and --at", name)
		}
		return c.replaySteps(name, data, asJSON, strict)
	}
	r, err := c.catalog.ReadRepro(name, data)
	if err != nil {
		return err
	}
	p, err := r.Plan()
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	watch := c.monitorOne()
	o, err := p.Execute(scenario.Execution{Study: studies.OrExpecting(r.Study(), p.Scenario), Strict: strict, Record: true, Replay: c.again + " replay " + name, Watch: watch})
	watch.end()
	if err != nil {
		return err
	}
	if look.at > 0 {
		return c.inspect(look, r, o)
	}
	saved, err := look.save(o) // before the comparison, whose verdict is not about this run
	if err != nil {
		return err
	}
	c.ifInterrupted(nil)
	o.Verdicts = append(o.Verdicts, compared(r, o, name))
	c.finish(o)
	if asJSON {
		_, err = c.out.Write(o.Summary(saved).JSON())
		return err
	}
	c.report(runReport{Outcome: o, verbose: verbose})
	c.printSaved(look, o, name)
	return nil
}

// compared returns the verdict on whether a replay matches its repro.
func compared(r *scenario.Repro, o *scenario.Outcome, name string) result.Verdict {
	code, _ := o.Plan.Scenario.Code() // the programs have run, so they have been built
	change := scenario.CodeChange(r.Code, code)
	d := r.Compare(o)
	if d == nil && change != "" {
		return result.Verdict{Name: checkReplay, Detail: "the digest matches the recorded one, although " + change}
	}
	if d == nil {
		return result.Verdict{Name: checkReplay, Detail: "the digest matches the recorded one"}
	}
	if change != "" {
		detail := change + ", so this is not the recorded run; hunt again to see whether the failure is gone"
		return result.Verdict{Name: checkReplay, Verdict: sim.Undecided, Detail: detail}
	}
	if o.Account.Aborted {
		return result.Verdict{Name: checkReplay, Verdict: sim.Undecided, Detail: "the run has reached a limit of this machine"}
	}
	detail := differentRun(d, o) + versions(r)
	if r.Command != "" && r.Command != o.Plan.Scenario.Catalog().Program() {
		detail += fmt.Sprintf(" (recorded by %s, whose %s may be a different protocol)", r.Command, o.Plan.Scenario.Protocol)
	}
	if divergence := firstDivergence(name, o); divergence != "" {
		detail += "\n" + divergence
	}
	return result.Verdict{Name: checkReplay, Verdict: sim.Nondeterminism, Detail: detail}
}

// versions returns a remark if a different version recorded the repro, which may explain why the runs differ.
func versions(r *scenario.Repro) string {
	if r.Version == scenario.Version {
		return ""
	}
	return fmt.Sprintf(" (recorded by version %s, this is %s)", r.Version, scenario.Version)
}
