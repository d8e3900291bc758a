package explore

import (
	"fmt"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	search "lightcone/sim/explore"
)

// Replay replays the repro of an exploration.
func Replay(env *cli.Env, name string, data []byte, asJSON, strict bool) error {
	c := &command{env}
	r, err := explore.ReadRepro(data)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	r.Strict = r.Strict || strict
	run, same, err := r.Replay(c.Catalog)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	s := &result.Summary{Scenario: r.Scenario, Seed: r.Seed, Version: scenario.Version, Measures: []result.SummaryMeasure{}, Files: []string{}}
	var verdicts []result.Verdict
	if run != nil {
		s.Digest, s.Events, s.VirtualTime = scenario.Hex(run.Digest), uint64(run.Length()), float64(run.Trace.Header.End)/1e9
		if f := run.Failure; f != nil {
			verdicts = append(verdicts, result.Verdict{Name: f.Name, Verdict: f.Verdict, Detail: f.Detail})
		}
	}
	paint, t, worst := cli.Painter(cli.UsesColor(c.Out)), cli.Table{}, same.Verdict
	for _, v := range append(verdicts, same) {
		worst = max(worst, v.Verdict)
		s.Verdicts = append(s.Verdicts, result.SummaryVerdict{Name: v.Name, Verdict: v.Verdict.String(), Detail: v.Detail})
		t.Row(runs.CheckLabel(v.Name), paint.Verdict(v.Verdict), v.Detail)
	}
	c.Code = cli.ExitCode(worst)
	if asJSON {
		_, err = c.Out.Write(s.JSON())
		return err
	}
	fmt.Fprintf(c.Out, "%s  %s  %s\n\n", r.Scenario, prose.Count((&search.Run{Steps: r.Steps}).Length(), "step"), paint.Verdict(worst))
	c.printSteps(run)
	c.PrintTable(t)
	if run != nil {
		fmt.Fprintf(c.Out, "\ndigest %s\n", s.Digest)
	}
	return nil
}
