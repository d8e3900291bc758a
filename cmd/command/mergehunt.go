package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"lightcone/cmd/internal/huntplan"
	"lightcone/experiments/hunt"
	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
)

// mergeScenarioHunt adds up the shards of a scenario's hunt, and minimizes the first failure as hunt does.
func (c *command) mergeScenarioHunt(p *huntplan.Plan, dir string, f mergeFlags) error {
	h, err := p.OpenScenario(c.catalog, monitorMany(cores(0)))
	if err != nil {
		return err
	}
	if f.out != "" {
		if err := p.CheckOutput(f.out, f.fresh); err != nil {
			return err
		}
	}
	records, err := p.Records(dir)
	if err != nil {
		return err
	}
	merged, err := h.Merge(records)
	if err != nil {
		return err
	}
	if _, differs := merged.Total.Nondeterministic(); differs || len(merged.Total.Failures) == 0 {
		return c.printMerged(merged, explained{}, f.json)
	}

	options := hunting{out: f.out, strict: p.Scenario.Strict, shrink: hunt.ShrinkRuns, reruns: search.DefaultReruns, why: true}
	conclude := func(best *hunt.Shrunk) error {
		fmt.Fprintf(c.err, "%s: interrupted; this is the best result so far\n", c.name)
		e := explained{shrunk: best, dir: options.dir(merged.Total)}
		e.replay = c.again + " replay " + filepath.Join(e.dir, "repro.json")
		return c.saveMerged(merged, e, f.json)
	}
	c.ifInterrupted(func() error { return conclude(nil) })
	first := merged.Total.Failures[0]
	found, err := h.Repeat(first)
	if err != nil {
		return err
	}
	found.PartOf(merged.Total)
	var e explained
	if len(found.Failures) > 0 && found.Failures[0].Seed == first.Seed {
		if e, err = c.explain(found, options, "repro.json", conclude); err != nil {
			return err
		}
	}
	return c.saveAndThen(func() error {
		if again, differs := found.Nondeterministic(); differs {
			merged.Disqualify(again.First)
		} else if e.shrunk == nil {
			detail := fmt.Sprintf("seed %d failed %q in its shard, but its run differs here; do all machines have the same program?",
				first.Seed, first.First.Name)
			merged.Disqualify(result.Verdict{Name: hunt.CheckDeterminism, Verdict: sim.Nondeterminism, Detail: detail})
		}
		return c.saveMerged(merged, e, f.json)
	}, nil)
}

// saveMerged saves the minimized failure, if there is one, and prints the result.
func (c *command) saveMerged(m *huntplan.Merged, e explained, asJSON bool) (err error) {
	if e.shrunk == nil {
		return c.printMerged(m, explained{}, asJSON)
	}
	if e.files, err = saveResults(e.dir, e.shrunk); err != nil {
		return err
	}
	return c.printMerged(m, e, asJSON)
}

// printMerged prints the merged hunt of a scenario, and sets the exit code.
func (c *command) printMerged(m *huntplan.Merged, e explained, asJSON bool) error {
	d := m.Total
	c.code = exitCode(d.Verdict())
	if asJSON {
		summary := m.Summary(e.shrunk, paths(e.dir, e.files))
		summary.Why = e.why
		_, err := c.out.Write(summary.JSON())
		return err
	}
	paint := painter(colors(c.out))
	c.firstFailure(d, e, m.Notes)
	c.failuresByCheck(d.Failures, paint)
	if f, ok := d.Nondeterministic(); ok {
		fmt.Fprintf(c.out, "\nnondeterminism: %s\n    No repro was written, since it would not replay.\n", f.First.Detail)
	}
	c.tallies(d, paint, false)
	c.notes(m.Notes)
	fmt.Fprintf(c.out, "\nevents %d  virtual time %v\n", d.Events, briefTime(d.VirtualTime))
	if unseen := d.Unseen(); len(unseen) > 0 {
		fmt.Fprintf(c.out, "not reached in any run: %s\n", strings.Join(runs.CheckLabels(unseen), "; "))
	}
	return nil
}

// failuresByCheck prints a line for each check that was the first to fail in some run, with the seeds of those runs.
func (c *command) failuresByCheck(failures []hunt.Failure, paint painter) {
	if len(failures) == 0 {
		return
	}
	var order []result.Verdict
	seeds := map[result.Verdict][]uint64{}
	for _, f := range failures {
		check := result.Verdict{Name: f.First.Name, Verdict: f.First.Verdict}
		if seeds[check] == nil {
			order = append(order, check)
		}
		seeds[check] = append(seeds[check], f.Seed)
	}
	var t table
	for _, check := range order {
		list := prose.Count(len(seeds[check]), "seed") + ": " + sweptSeeds(seeds[check])
		t.row(paint.verdict(check.Verdict), runs.CheckLabel(check.Name), list)
	}
	fmt.Fprintln(c.out, "\nfailures by check:")
	t.print(c.out)
}

// mergeTestHunt has a Go test minimize and report the failures that its shards found.
func (c *command) mergeTestHunt(p *huntplan.Plan, dir string, f mergeFlags) error {
	if f.json {
		return errors.New("lightcone: --json cannot be used with the hunt of a Go test, whose report is the test's output")
	}
	out := cmp.Or(f.out, filepath.Join("out", p.Name()))
	h, binariesErr := p.OpenTest(dir)
	records, shardsErr := p.Records(dir)
	if err := errors.Join(binariesErr, shardsErr, p.CheckOutput(out, f.fresh)); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	output, err := p.PrepareOutput(out)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.out, describeHunt(p))
	var report bytes.Buffer
	verdict, err := h.Merge(ctx, records, out, io.MultiWriter(&report, c.out))
	if err == nil {
		err = output.SaveReport(report.Bytes())
	}
	if err != nil && ctx.Err() != nil {
		err = c.undecided("interrupted; run the same command to merge again")()
		return errors.Join(err, output.SaveManifest())
	}
	if err := errors.Join(err, output.SaveManifest()); err != nil {
		return err
	}
	fmt.Fprintf(c.out, "report in %s\n", filepath.Join(out, huntplan.ReportFile))
	c.code = exitCode(verdict)
	return nil
}
