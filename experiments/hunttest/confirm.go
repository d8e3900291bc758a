package hunttest

import (
	"context"
	"fmt"
	"testing"

	"lightcone/internal/input/document"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
)

// replayRepro reports the failure of a repro. If its run no longer has that failure, replayRepro tries to confirm the fix.
func (c *call) replayRepro(ctx context.Context, file string) error {
	if harness.IsForeignRepro(c.t, file, harness.ReproOfScenario) {
		return nil
	}
	r, err := c.readRepro(file)
	if err != nil {
		harness.MarkRun(file) // this error says why no test can run it
		return fmt.Errorf("-sim.repro: %w", err)
	}
	if protocol := protocolOf(r.Source); r.Scenario != c.scenario.Name || protocol != protocolOf(c.scenario.Source()) {
		harness.LeaveRepro(c.t, fmt.Sprintf("the scenario %s of %s", r.Scenario, protocol))
		return nil
	}
	harness.MarkRun(file)
	if !document.SameSettings([]byte(r.Source), []byte(c.scenario.Source())) {
		harness.Notify(c.t, "-sim.repro: the scenario has changed, but the runs use the repro's own copy")
	}
	if c.request.Keep {
		if err := c.keepRepro(file, r); err != nil {
			return err
		}
	}
	d, saved, err := c.recheck(ctx, r, search.Effort{Time: c.request.Hunt, Runs: c.request.Runs})
	if err != nil {
		return fmt.Errorf("-sim.repro: %s: %w", file, err)
	}
	d.Progress = harness.NewProgress(c.t)
	defer d.Progress.Start()()
	return harness.ConfirmFix(ctx, c.t, d, saved, "to allow more runs, raise or leave out --sim.runs, --sim.hunt and -timeout")
}

// protocolOf returns the protocol that the text of a scenario names. Two tests may have scenarios with the same name.
func protocolOf(source string) string {
	root, _ := document.Parse("", []byte(source))
	if root == nil {
		return ""
	}
	return root.Follow("$.protocol").Raw
}

// confirmLine returns the line of a report that says how to confirm a fix.
func confirmLine(t testing.TB, repro string) string {
	return "confirm a fix: " + reproFlags(t, repro)
}

func reproFlags(t testing.TB, repro string) string {
	return harness.ReplayFlags(t, harness.ShellWord("--sim.repro="+repro))
}
