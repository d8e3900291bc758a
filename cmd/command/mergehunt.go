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
	"syscall"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/scenarios/huntplan"
	"lightcone/experiments/scenario"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
)

// mergeScenarioHunt adds up the shards of a scenario's hunt, and reports their failures as hunt does.
func (c *command) mergeScenarioHunt(p *huntplan.Plan, dir string, f mergeFlags) error {
	h, err := p.OpenScenario(c.Catalog, cli.MonitorMany(cli.Cores(0)))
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
	options := hunting{out: f.out, json: f.json, known: f.known, merged: merged}
	options.discard = resultdir.DiscardIf(f.fresh, f.out)
	options.strict = p.Scenario.Strict
	options.shrink = hunt.ShrinkRuns
	options.reruns = search.DefaultReruns
	options.why = true
	list, err := options.knownFailures()
	if err != nil {
		return err
	}
	c.IfInterrupted(func() error {
		c.BestSoFar()
		return c.printHunt(merged.Total, explained{}, options)
	})
	ctx := context.Background()
	c.Stage("%s: repeating the failures", p.Scenario.Name)
	found, err := h.Sort(ctx, merged, list)
	c.Stage("")
	if err != nil {
		return err
	}
	_, differsHere := found.Nondeterministic()
	_, differedInShards := merged.Total.Nondeterministic()
	if differsHere && !differedInShards && p.Version != scenario.Version {
		c.Note("version %s planned this hunt, and seed %d runs differently in %s; plan the hunt again to get repros",
			p.Version, found.Failures[0].Seed, scenario.Version)
		c.IfInterrupted(nil)
		return c.printHunt(merged.Total, explained{}, options)
	}
	return c.concludeSeeds(ctx, found, options)
}

// mergeTestHunt has a Go test minimize and report the failures that its shards found.
func (c *command) mergeTestHunt(p *huntplan.Plan, dir string, f mergeFlags) error {
	if f.json {
		return errors.New("lightcone: --json cannot be used with the hunt of a Go test, whose report is the test's output")
	}
	if f.known != "" {
		return errors.New("lightcone: --known cannot be used with the hunt of a Go test; plan the test with -sim.known instead")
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
	fmt.Fprintln(c.Out, describeHunt(p))
	var report bytes.Buffer
	verdict, err := h.Merge(ctx, records, out, io.MultiWriter(&report, c.Out), c.Err)
	if err == nil {
		err = output.SaveReport(report.Bytes())
	}
	if err != nil && ctx.Err() != nil {
		err = c.Undecided("interrupted; run the same command to merge again")()
		return errors.Join(err, output.SaveManifest())
	}
	if err := errors.Join(err, output.SaveManifest()); err != nil {
		return err
	}
	fmt.Fprintf(c.Out, "report in %s\n", filepath.Join(out, huntplan.ReportFile))
	c.Code = cli.ExitCode(verdict)
	return nil
}
