package command

import (
	"fmt"

	"lightcone/experiments/explore"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/internal/text/prose"
	search "lightcone/sim/explore"
)

// replaySteps replays the repro of an exploration.
func (c *command) replaySteps(name string, data []byte, asJSON, strict bool) error {
	r, err := explore.ReadRepro(data)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	r.Strict = r.Strict || strict
	run, same, err := r.Replay(c.catalog)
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
	paint, t, worst := painter(colors(c.out)), table{}, same.Verdict
	for _, v := range append(verdicts, same) {
		worst = max(worst, v.Verdict)
		s.Verdicts = append(s.Verdicts, result.SummaryVerdict{Name: v.Name, Verdict: v.Verdict.String(), Detail: v.Detail})
		t.row(runs.CheckLabel(v.Name), paint.verdict(v.Verdict), v.Detail)
	}
	c.code = exitCode(worst)
	if asJSON {
		_, err = c.out.Write(s.JSON())
		return err
	}
	fmt.Fprintf(c.out, "%s  %s  %s\n\n", r.Scenario, prose.Count((&search.Run{Steps: r.Steps}).Length(), "step"), paint.verdict(worst))
	c.printSteps(run)
	t.print(c.out)
	if run != nil {
		fmt.Fprintf(c.out, "\ndigest %s\n", s.Digest)
	}
	return nil
}
