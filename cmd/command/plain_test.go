package command

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

var printedDigest = regexp.MustCompile(`digest [0-9a-f]{16}`)

// passes runs a command line without quotes, and returns its output.
func passes(t *testing.T, line string) string {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields(line)...)
	require.Equal(t, exitPass, code, "%s\n%s%s", line, out, errs)
	return out
}

func TestShowPrintsAFileThatGivesTheSameRun(t *testing.T) {
	long.Only(t, "writes the reports of many runs")
	inEmptyDir(t)
	seen := map[string]bool{}
	for _, arguments := range []string{
		"raft --duration 2s",
		"raft --duration 2s --nodes 5 --crash leader@1s+500ms --partition 0,1/2,3,4@1500ms",
		"quorum --duration 2s --network wan --loss 1% --set clients.timeout=2s",
		"detector --duration 2s --latency 10ms..50ms --drift 50ppm,-50ppm,0ppm",
		"--protocol paxos",
		"small.yaml --latency 3ms",
	} {
		want := printedDigest.FindString(passes(t, "run "+arguments))
		require.False(t, seen[want], arguments)
		seen[want] = true
		for _, flag := range []string{"", " --expand"} {
			text := passes(t, "show "+arguments+flag)
			require.NoError(t, os.WriteFile("shown.yaml", []byte(text), 0o644))
			require.Contains(t, passes(t, "run shown.yaml"), want, text)
		}
	}
}

func TestAStarterIsAScenarioForEveryCommand(t *testing.T) {
	long.Only(t, "runs eight commands")
	inEmptyDir(t)
	const starter = " raft --duration 2s --nodes 5 --crash leader"
	digest := printedDigest.FindString(passes(t, "run"+starter+" --out ran"))
	require.Contains(t, passes(t, "replay ran/repro.json"), digest)
	require.Contains(t, passes(t, "trace"+starter+" --from 1325ms --to 1335ms"), "crash")
	passes(t, "hunt"+starter+" --seeds 2")

	const grid = " --vary network=lan,5ms..30ms --seeds 2"
	digest = printedDigest.FindString(passes(t, "sweep"+starter+grid))
	passes(t, "plan"+starter+grid+" --out planned")
	passes(t, "run planned --shard 0/1")
	require.Contains(t, passes(t, "merge planned"), digest)
}

func TestLeaderWithoutOneNamesTheNode(t *testing.T) {
	inEmptyDir(t)
	require.Contains(t, passes(t, "run quorum --duration 2s --crash leader"), "quorum elects no leader\nfaults: crash of n0")
}

func TestCompareCountsReplicas(t *testing.T) {
	long.Only(t, "two comparisons")
	inEmptyDir(t)
	passes(t, "compare primary-backup quorum raft --nodes 5 --duration 2s --seeds 2 --set params.heartbeat=40ms --out compared")
	study, err := os.ReadFile("compared/study.yaml")
	require.NoError(t, err)
	require.Regexp(t, `primary-backup: \{.*nodes: 6,`, string(study))
	require.Regexp(t, `quorum: \{.*nodes: 5,.*replicas: 5, read: 3, write: 3`, string(study))
	require.Regexp(t, `raft: \{.*nodes: 5,.*heartbeat: 40ms`, string(study))

	code, _, _ := lightcone(t, "compare", "kv", "raft", "--duration", "2s", "--seeds", "2", "--set", "expect=[{measure: availability, at-most: 50%}]")
	require.Equal(t, exitUndecided, code, "as a sweep does if two seeds cannot settle an expectation")
}

func TestARefusalGivesTheLineThatWorks(t *testing.T) {
	inEmptyDir(t)
	for typed, want := range map[string]string{
		"raft --duration 1s":                    "run raft --duration 1s",
		"rnu raft --duration 1s":                "run raft --duration 1s",
		"run raft --durtion 1s":                 "run raft --duration 1s",
		"run raft --duration 1s --warm-up 10ms": "run raft --duration 1s --set warm-up=10ms",
	} {
		code, _, errs := lightcone(t, strings.Fields(typed)...)
		require.Equal(t, exitUsage, code, typed)
		require.Regexp(t, `try: \S+ `+regexp.QuoteMeta(want)+"\n", errs)
		passes(t, want)
	}
	for typed, want := range map[string]string{
		"run rafft":                   "did you mean raft",
		"run heartbeat":               "did you mean detector",
		"run quorum --set timeout=1s": "--set params.timeout=1s",
		"run raft --network lna":      `--network lna: `,
		"run raft --crash leader@":    "as in --crash leader",
		"run maelstrom":               "maelstrom needs a program of yours",
		"compare raft":                "want two or more protocols",
		"compare raft multi-paxos":    "raft serves clients and multi-paxos does not",
		"compare raft quorom":         "did you mean quorum?",
		"run raft --protocol paxos":   "want one of them",
	} {
		code, _, errs := lightcone(t, strings.Fields(typed)...)
		require.Equal(t, exitUsage, code, typed)
		require.Contains(t, errs, want)
	}
}

func TestHelpAndListsStartWithWhatANewcomerNeeds(t *testing.T) {
	inEmptyDir(t)
	first := func(line string) string {
		lines := slices.Collect(strings.Lines(passes(t, line)))
		return strings.Join(lines[:min(len(lines), 12)], "")
	}
	require.Contains(t, first(""), "lightcone run raft")
	require.Contains(t, first("list"), "raft")
	require.Contains(t, first("list raft"), "clients: 3")
	require.Equal(t, passes(t, "--version"), passes(t, "version"))
}
