package hunttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/internal/search/timeline"
	"lightcone/internal/search/verdict"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Run runs a scenario with several seeds on all cores, in strict mode (see hunt.Hunt.Strict), and fails the test if any check
// fails. file is a scenario file or a folder with a scenario.yaml. The scenario can use only the given protocols.
//
// As with `lightcone hunt`, runs that show too little are undecided, which fails the test too: for example, nothing checked
// them, or a Sometimes property held in no run. As in simtest.Run, all seeds may give the same run.
//
// Run first replays the scenario's regression cases, which must pass.
func Run(t testing.TB, file string, protocols ...declare.Protocol) {
	t.Helper()
	s := open(t, file, protocols)
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	superviseRuns(supervisor, s.Catalog(), s)
	c := &call{t: t, request: harness.HunttestRun.Read(t), scenario: s, strict: true}
	cases := []harness.Cases{c.keptRepros(), harness.KeptCases(t, c.checkKeptFaults)}
	run(t, c.request, c.underMutate(harness.Front{Replay: c.replayRepro, Kept: cases, Search: c.searchSeeds}, false))
}

// searchSeeds runs the scenario as it is written, and returns the report of a failure.
func (c *call) searchSeeds(ctx context.Context) error {
	c.t.Helper()
	seeds := c.request.Seeds(0)
	if c.request.Verbose {
		if err := c.logEvents(ctx, seeds); err != nil {
			return err
		}
	}
	h := &hunt.Hunt{Scenario: c.scenario, First: seeds.First, Last: seeds.Last, Strict: true, KeepGoing: true}
	return c.hunt(ctx, h, hunt.Test{Search: verdict.AsWritten})
}

// logEvents runs the seeds, and logs every event.
func (c *call) logEvents(ctx context.Context, seeds search.Seeds) error {
	ctx, cancel := harness.WithinTimeout(ctx, c.t, harness.SearchShare)
	defer cancel()
	for i := range seeds.Last - seeds.First + 1 {
		p, err := c.scenario.Plan(seeds.First + i)
		if err != nil {
			return err
		}
		p.Config.Observers = append(p.Config.Observers, &timeline.StepLog{Seed: p.Seed, Describe: simtest.Describe, Logf: c.t.Logf})
		if _, err := execute(ctx, p, false); err != nil {
			return err
		}
	}
	return nil
}

func open(t testing.TB, file string, protocols []declare.Protocol) *scenario.Scenario {
	t.Helper()
	c, err := scenario.NewCatalog(protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	s, _, err := c.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// tries is the number of seeds within which a planted bug must be caught.
const tries = 100

// Bugs runs a scenario with each bug that the protocol declares (declare.Protocol.Bugs), using the bug's settings. The
// test fails if the expected check does not catch the bug within 100 seeds, or if a different check fails first.
func Bugs(t testing.TB, file string, p declare.Protocol) {
	t.Helper()
	request := harness.HunttestBugs.Read(t)
	if len(p.Bugs) == 0 {
		t.Fatalf("hunttest: %s declares no bugs, want at least one", p.Name)
	}
	c, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	if err != nil {
		t.Fatal(err)
	}
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	superviseRuns(supervisor, c, nil)
	search := func(ctx context.Context) error {
		t.Helper()
		ctx, cancel := harness.WithinTimeout(ctx, t, harness.SearchShare)
		defer cancel()
		var missed []error
		for _, bug := range p.Bugs {
			found, err := huntBug(ctx, c, file, bug)
			if err != nil {
				return fmt.Errorf("hunttest: bug %q of %s: %w", bug.Name, p.Name, err)
			}
			if err := requireCaught(bug, found); err != nil {
				missed = append(missed, fmt.Errorf("%s: bug %s: %w", p.Name, bug.Name, err))
			}
		}
		return errors.Join(missed...)
	}
	run(t, request, harness.Front{Search: search})
}

// huntBug runs a scenario with a planted bug until a check fails. An undecided check does not catch the bug.
func huntBug(ctx context.Context, c *scenario.Catalog, file string, bug declare.Bug) (*hunt.Hunted, error) {
	s, _, err := c.Open(file, append(slices.Clone(bug.Set), "params.bug="+bug.Name)...)
	if err != nil {
		return nil, err
	}
	return runWithin(ctx, &hunt.Hunt{Scenario: s, First: 1, Last: tries, From: sim.Liveness})
}

// requireCaught returns an error unless the expected check has failed first.
func requireCaught(bug declare.Bug, found *hunt.Hunted) error {
	fate := hunt.BugFate{Bug: bug, Caught: len(found.Failures) > 0}
	want := strings.Join(fate.Expected(), " or ")
	if !fate.Caught {
		return fmt.Errorf("no check failed in %d seeds, want %s", found.Total(), want)
	}
	f := found.Failures[0]
	fate.Fell = f.First
	switch {
	case fate.AsExpected():
		return nil
	case f.First.Verdict == sim.Nondeterminism:
		return fmt.Errorf("seed %d: %v\n    %s", f.Seed, f.First.Verdict, f.First.Detail)
	}
	return fmt.Errorf("seed %d: %s (%s) failed, want %s", f.Seed, f.First.Name, f.First.Detail, want)
}
