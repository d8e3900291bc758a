package command

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/hunt"
	"lightcone/internal/sweep"
	"lightcone/sim"
	"lightcone/sim/check"
)

// The files that describe the minimized form of a failed run. They are saved with the files of the original run.
const (
	minimizedRepro   = "minimized.json"
	minimizedDiagram = "minimized.html"
)

// The run command should return quickly, so it spends fewer reruns on minimizing than the hunt command does, and does
// not minimize long runs.
const (
	runShrinkRuns      = 300
	runReruns          = 20
	maxMinimizedEvents = 100_000
)

// minimizable reports whether a run failed a check that a hunt also performs. Hunts do not perform a study's own
// checks.
func minimizable(o *scenario.Outcome) bool {
	v := scenario.FirstFailed(o.Verdicts, sim.Liveness)
	if v.Verdict != sim.Liveness && v.Verdict != sim.Violation || o.Account.Unrepeatable != "" || o.Account.Slow {
		return false
	}
	for _, p := range o.Result.Properties {
		if p.Name == v.Name {
			return true
		}
	}
	if _, ok := check.Find(v.Name); ok {
		return true
	}
	system, ok := o.Plan.Scenario.Params.(scenario.System)
	return v.Name == scenario.CheckProgress || ok && slices.Contains(system.Checks(), v.Name)
}

// minimize shrinks a failed run that has been saved, and saves it again with the result. A run that does not fail again
// in the same way stays as it is. If reruns differ, the run gets the verdict nondeterminism.
func (c *command) minimize(r runReport, f runFlags, strict bool) (runReport, error) {
	original := r
	o := *r.Outcome
	r.Outcome = &o
	h := &hunt.Hunt{Scenario: o.Plan.Scenario, First: o.Plan.Seed, Last: o.Plan.Seed, Strict: strict, Watch: cli.MonitorMany(cli.Cores(0))}
	c.Stage("%s: repeating seed %d", o.Plan.Scenario.Name, o.Plan.Seed)
	found, err := h.Run()
	c.Stage("")
	if err == nil && len(found.Failures) > 0 {
		flags := hunting{out: r.dir, strict: strict, shrink: f.shrink, reruns: min(f.shrink, runReruns), why: true}
		flags.brief = true // continuing after a rare failure would take seconds
		r.minimized, err = c.explain(context.Background(), found, flags, minimizedRepro, func(soFar explained) error {
			return c.concludeRun(original, f, soFar.shrunk)
		})
		if failure, ok := found.Nondeterministic(); ok {
			o.Verdicts = append(slices.Clip(o.Verdicts), failure.First)
		}
	}
	if err == nil && r.minimized.shrunk != nil {
		r.minimized.diagram = filepath.Join(r.dir, minimizedDiagram)
		err = addMinimized(&o, r.minimized.shrunk)
	}
	if err != nil {
		c.IfInterrupted(nil)
		fmt.Fprintf(c.Err, "note: the failure was not minimized: %v\n", err)
		return original, nil
	}
	if r.files, err = o.ResultFiles(); err != nil {
		return r, err
	}
	err = c.SaveAndThen(func() error { return c.saveRun(&r) }, nil)
	return r, err
}

// addMinimized adds the files of a minimized run to those of the original run.
func addMinimized(o *scenario.Outcome, shrunk *hunt.Shrunk) error {
	names := map[string]string{"repro.json": minimizedRepro, "trace.html": minimizedDiagram, "story.txt": "story.txt"}
	names["trace.html"+fallback.Suffix] = minimizedDiagram + fallback.Suffix
	files, err := shrunk.ResultFiles()
	for _, f := range files {
		if name, ok := names[f.Name]; ok {
			o.Files = append(slices.Clip(o.Files), result.File{Name: name, Data: f.Data})
		}
	}
	return err
}

// concludeRun saves and reports a finished run after an interrupt, without drawing anything new. best is the smallest
// failing run so far, or nil.
func (c *command) concludeRun(r runReport, f runFlags, best *hunt.Shrunk) error {
	o := *r.Outcome
	r.Outcome = &o
	data, err := o.DataFiles()
	if err != nil {
		return err
	}
	for _, file := range r.files {
		if !slices.Contains(result.Names(data), file.Name) {
			o.Files = append(slices.Clip(o.Files), file)
		}
	}
	r.undrawn = r.files == nil
	if best != nil {
		r.minimized = explained{shrunk: best}
		if err := addMinimized(&o, best); err != nil {
			return err
		}
	}
	if r.files, err = o.DataFiles(); err != nil {
		return err
	}
	if err := c.saveRun(&r); err != nil {
		return err
	}
	c.BestSoFar()
	return c.printRun(r, f)
}

// huntLine returns the command that minimizes a failed run, or "" if a hunt cannot reproduce the failure. out is the
// run's folder.
func (c *command) huntLine(arg, out string, ch choice, o *scenario.Outcome) string {
	if !minimizable(o) {
		return ""
	}
	if _, err := c.Catalog.Starter(arg); err == nil && !o.Plan.Scenario.IsStarter() { // in a hunt, the name would mean the starter
		arg = filepath.Join(out, scenario.Declared)
		ch.set = nil // the saved scenario has them
	}
	line := fmt.Sprintf("%s --seed %d", c.CommandOn("hunt", arg), ch.seed)
	for _, set := range ch.set {
		line += " --set " + sweep.ShellQuoted(set)
	}
	if !ch.strict {
		line += " --strict=false"
	}
	if o.Plan.Scenario.Swarm != nil || getsFaults(o.Plan.Scenario) {
		line += " --swarm=false"
	}
	return line
}
