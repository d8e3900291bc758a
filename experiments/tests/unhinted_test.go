package tests

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search/verdict"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

var repros = flag.String("experiments.repros", "testdata/repros/*.json", "the repros of planted bugs that are replayed")

// Random settings find bugs that no scenario was designed for, each with a failure summary and a repro that replays.
func TestBugsFallWithoutHints(t *testing.T) {
	long.Only(t, "hunts and shrinks four bugs")
	bugs := []string{"change-while-changing", "sends-before-stored", "page-overwritten", "proposed-not-awaited"}
	fates, err := (&hunt.BugHunt{Catalog: experiments.Catalog(), Swarm: true, Bugs: bugs, Tries: 500, Runs: 4}).Run()
	require.NoError(t, err)
	require.Len(t, fates, 2*len(bugs))
	for _, f := range fates {
		require.Equal(t, f.Bug.Name != "", f.Caught, "%s %s", f.Protocol, f.Bug.Name)
		require.True(t, f.AsExpected(), "%s: %v", f.Bug.Name, f.Fell)
		if f.Caught {
			replaysByItsBug(t, f.Bug.Name, f.Shrunk.Outcome.Repro().JSON())
		}
	}
}

// Bugs that need a crash within about one disk write are found without hints. make swarm hunts all six of them.
func TestWindowBugsAreFoundWithoutHints(t *testing.T) {
	long.Only(t, "several hundred runs of Raft")
	for _, bug := range []string{"leader-skips-sync", "tail-copied-late", "stale-suffix-kept"} {
		s, _, err := experiments.Catalog().Open("raft-hunt", "params.bug="+bug)
		require.NoError(t, err)
		d, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 2000, Swarm: true}).Run()
		require.NoError(t, err)
		require.Equal(t, sim.Violation, d.Verdict(), bug)
	}
}

// A request to a server that is down is reported, and one that is accepted is not.
func TestAnOperatorRequestWithoutEffectIsNoted(t *testing.T) {
	s, err := experiments.Catalog().Read("ask.yaml", []byte(`{protocol: raft, nodes: 3, duration: 3s, faults: [{kind: crash, node: 0, at: 1s},
  {kind: ask, node: 0, operation: transfer, at: 2s}, {kind: ask, node: leader, operation: add-learner, peers: [0], at: 2500ms}]}`))
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	notes := strings.Join(o.Notes(), "\n")
	require.Contains(t, notes, `"2s ask n0 to transfer" had no effect: the node was down`)
	require.Equal(t, 1, strings.Count(notes, "had no effect"), notes)
}

func TestAllSeedsAlike(t *testing.T) {
	s, _, err := experiments.Catalog().Open("testdata/inputs/all-seeds-alike.yaml")
	require.NoError(t, err)
	d, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 300}).Run()
	require.NoError(t, err)
	require.Empty(t, d.Worth())
	require.Equal(t, sim.Undecided, d.Verdict())
	require.Equal(t, verdict.SameRun, d.Doubts()[0].Reason)
}

// Repros from past hunts replay on every platform. They include the bugs that take minutes to find.
func TestDigestsOfRepros(t *testing.T) {
	names, err := filepath.Glob(*repros)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			data, err := os.ReadFile(name)
			require.NoError(t, err)
			replaysByItsBug(t, name, data)
		})
	}
}

// replaysByItsBug requires that a repro reproduces its digest and fails. The same run must pass without the planted bug
// and with the fix applied.
func replaysByItsBug(t *testing.T, name string, data []byte, mends ...string) {
	t.Helper()
	r, err := experiments.Catalog().ReadRepro(name, data)
	require.NoError(t, err)
	run := func() *scenario.Outcome {
		p, err := r.Plan()
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Quick: true})
		require.NoError(t, err)
		return o
	}
	with := run()
	// Since 0.12.0, a run of Raft ends as soon as two leases overlap, which is before the failure that older repros record.
	endsEarlier := scenario.FirstFailed(with.Verdicts, sim.Violation).Name == "leases are exclusive within the drift bound"
	if !endsEarlier || r.Version != "0.8.0" {
		require.Equal(t, r.Digest, scenario.Hex(with.Result.Digest), name)
	}
	require.GreaterOrEqual(t, with.Verdict(), sim.Liveness, name)
	r.Set = slices.DeleteFunc(r.Set, func(set string) bool { return strings.HasPrefix(set, "params.bug=") })
	r.Set = append(r.Set, mends...)
	without := run()
	require.Less(t, without.Verdict(), sim.Liveness, "%s: %v", name, without.Verdicts)
}

// A snapshot of a few hundred bytes in four-byte chunks takes a few hundred messages, even though three in ten are
// duplicated.
func TestDuplicatesDoNotMultiply(t *testing.T) {
	s, err := experiments.Catalog().Read("storm.yaml", []byte(`{protocol: raft, nodes: 3, duration: 3s, limits: {events: 50000}, params: {snapshot-every: 20, snapshot-chunk: 4}, network: {duplicate: 0.3},
  clients: {count: 1, timeout: 50ms, tokens: true, workload: {think: 5ms, keys: {count: 50}}}, faults: [{kind: crash, node: follower, at: 0s, for: 2s}]}`))
	require.NoError(t, err)
	d, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 3}).Run()
	require.NoError(t, err)
	require.Empty(t, d.Failures)
}

// An etcd Raft node can lead the same term twice, because it requests votes before its term is durable.
func TestEtcdLeadsATermTwice(t *testing.T) {
	data, err := os.ReadFile("../../protocols/etcdraft/testdata/leads-twice.json")
	require.NoError(t, err)
	replaysByItsBug(t, "leads-twice.json", data, "params.durable-votes=true")
}
