package hunttest

import (
	"context"
	"testing"

	"lightcone/internal/hunt"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/protocols/declare"
)

// Swarm is the equivalent of `lightcone hunt --swarm --runs N`. It executes the given number of runs, most with
// random settings, and fails the test with a summary of the first failure, minimized. The repro and the diagrams are
// saved in a directory that outlives the test. As in simtest.Hunt, a Sometimes property that no run reaches fails the test too.
//
// Swarm first replays the scenario's repros in testdata/repros, which must pass. The flags -sim.runs and -sim.hunt
// override runs.
func Swarm(t testing.TB, file string, runs int, protocols ...declare.Protocol) {
	t.Helper()
	if runs < 1 {
		t.Fatalf("hunttest: runs is %d, want at least 1", runs)
	}
	s := open(t, file, protocols)
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	superviseRuns(supervisor, s.Catalog(), nil)
	c := &call{t: t, request: harness.HunttestSwarm.Read(t), scenario: s}
	search := func(ctx context.Context) error {
		t.Helper()
		seeds := c.request.Seeds(runs)
		h := &hunt.Hunt{Scenario: s, First: seeds.First, Last: seeds.Last, Swarm: true}
		return c.hunt(ctx, h, hunt.Test{UsualRuns: runs})
	}
	front := harness.Front{Replay: c.replayRepro, Kept: []harness.Cases{c.keptRepros()}, Search: search}
	run(t, c.request, c.underMutate(front, true))
}
