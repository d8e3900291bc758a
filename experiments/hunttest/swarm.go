package hunttest

import (
	"testing"

	"lightcone/experiments/hunt"
	"lightcone/experiments/scenario"
	"lightcone/internal/harness"
	"lightcone/internal/harness/supervise"
	"lightcone/protocols/declare"
)

// Swarm is the equivalent of `lightcone hunt --swarm --runs N`. It executes the given number of runs, most with
// random settings, and fails the test with a summary of the first failure, minimized. The repro and the diagrams are
// saved in a directory that outlives the test.
//
// Swarm first replays the scenario's repros in testdata/repros, which must pass.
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
	request, err := harness.ReadFlags()
	must(t, err)
	if !keptPass(t, s, scenario.Execution{Quick: true}, request) {
		return
	}
	found := run(t, &hunt.Hunt{Scenario: s, First: 1, Last: uint64(runs), Swarm: true}, request)
	if len(found.Failures) > 0 {
		return
	}
	requireChecked(t, found)
	t.Logf("%v\n%s", found.Novelty, found.Worth())
}
