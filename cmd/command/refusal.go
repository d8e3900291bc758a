package command

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/deployment"
	"lightcone/internal/sweep"
)

// refusal returns the error of a command line as far as that shows without a run, or nil.
func (c *command) refusal(args []string) error {
	trial := &command{&cli.Env{Catalog: c.Catalog, Name: c.Name, Args: args, Out: io.Discard, Err: io.Discard}}
	root := trial.root()
	cmd, _, err := root.Find(args)
	if err != nil {
		return err
	}
	_, rest, _ := root.Find(settings.KeysAsFlags(trial.Env, cmd, args))
	cmd.InitDefaultHelpFlag() // it also merges the inherited flags
	if err := cmd.ParseFlags(rest); err != nil {
		return trial.flagError(cmd, err)
	}
	names := cmd.Flags().Args()
	if err := cmd.ValidateArgs(names); err != nil || !takesScenario(cmd) {
		return err
	}
	if err := cmd.PreRunE(cmd, names); err != nil {
		return err
	}

	if trial.Protocol != "" {
		trial.Catalog = trial.Catalog.StartersFirst()
		names = []string{trial.Protocol}
	}
	if len(names) == 0 && cli.HasScenario(".") {
		names = []string{"."}
	}
	// One scenario is enough, since compare gives a parameter only to the protocols that have it.
	var first error
	for _, name := range names {
		err := trial.refusalOfScenario(cmd, name)
		if err == nil {
			return nil
		}
		if first == nil {
			first = err
		}
	}
	return first
}

// takesScenario reports whether a command has the flags that change a scenario.
func takesScenario(cmd *cobra.Command) bool { return cmd.Flags().Lookup("crash") != nil }

func (c *command) refusalOfScenario(cmd *cobra.Command, name string) error {
	flags := cmd.Flags()
	var options sweep.Options
	options.Set, _ = flags.GetStringArray("set")
	isHunt, _ := flags.GetBool("hunt")
	if flags.Lookup("vary") == nil || isHunt {
		_, _, err := c.Catalog.Open(name, options.Set...)
		return err
	}
	options.Vary, _ = flags.GetStringArray("vary")
	options.Seeds, _ = flags.GetString("seeds")
	options.Full, _ = flags.GetBool("full")
	w, err := sweep.New(c.Catalog, name, options)
	if err != nil {
		return err
	}

	goals, _ := flags.GetStringArray("goal")
	if cmd.Name() != "stress" {
		return refusalOfGoals(goals)
	}
	if !deployment.Takes(w.Scenario) {
		return nil
	}
	test, err := deployment.New(w, deployment.Options{Seeds: deployment.DefaultSeeds})
	if err != nil {
		return err
	}
	return test.SetGoals(goals)
}

// refusalOfGoals checks the goals of a sweep. Only a run can tell whether it has a metric that is not a known quantity.
func refusalOfGoals(texts []string) error {
	for _, text := range texts {
		g, err := metrics.ParseGoal(text)
		if err != nil {
			return err
		}
		if q, _, isKnown := metrics.Resolve(g.Metric); isKnown && !q.IsIn(metrics.InSweep) {
			return errors.New(q.Elsewhere())
		}
	}
	return nil
}
