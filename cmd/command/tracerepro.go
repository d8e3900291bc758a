package command

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/input/document"
)

// tracedRun is the run that trace draws.
type tracedRun struct {
	plan  *scenario.Plan
	study scenario.Study
	repro *scenario.Repro // nil if the argument is a scenario
}

// openTraced opens the argument of trace, which is a scenario or a repro.
func (c *command) openTraced(cmd *cobra.Command, arg string, ch choice) (t tracedRun, err error) {
	data, _ := document.ReadFile(arg, scenario.MaxReproSize) // anything else may be a folder or a built-in name
	switch {
	case explore.IsRepro(data):
		return t, fmt.Errorf("lightcone: %s is the repro of an exploration, which has steps instead of times; use %s replay", arg, c.Invocation)
	case !isRepro(data):
		t.plan, t.study, err = ch.plan(c.Catalog, arg)
		if err == nil {
			c.SayWhichScenario(t.plan.Scenario)
		}
		return t, err
	case cmd.Flags().Changed("seed") || len(ch.set) > 0:
		return t, fmt.Errorf("lightcone: %s is a repro, which has its own seed and settings; leave out --seed and --set", arg)
	}
	if t.repro, err = c.Catalog.ReadRepro(arg, data); err != nil {
		return t, err
	}
	if t.plan, err = t.repro.Plan(); err != nil {
		return t, fmt.Errorf("%s: %w", arg, err)
	}
	t.study = t.repro.Study()
	return t, nil
}

func isRepro(data []byte) bool {
	var head struct{ Format string }
	return json.Unmarshal(data, &head) == nil && head.Format == scenario.ReproFormat
}
