package command

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestDefaultTimeOfAFaultIsMeasured(t *testing.T) {
	inEmptyDir(t)
	for settings, at := range map[string]string{
		"":                        "20s",
		"--set warm-up=10s":       "20s",
		"--set warm-up=30s":       "40s",
		"--set clients.start=45s": "50s",
	} {
		require.Regexp(t, `\bat: `+at, passes(t, "show raft --expand --crash leader "+settings), settings)
	}
}

func TestDefaultTimeOfAFaultFollowsTheWarmUpOfEachCase(t *testing.T) {
	long.Only(t, "writes a report")
	inEmptyDir(t)
	const text = `{protocol: raft, nodes: 3, clients: 3, duration: 6s, warm-up: 4s, seeds: 1, faults: [{crash: leader}],
  vary: {setup: {cases: {short: {warm-up: 1s}, long: {nodes: 5}}}}}`
	require.NoError(t, os.WriteFile("cases.yaml", []byte(text), 0o644))
	out := unwrapped(passes(t, "sweep cases.yaml"))
	require.Contains(t, out, "crash of the leader at 4.67s")
	require.NotContains(t, out, "a fault begins before")
}

func TestShownScenarioKeepsTheTimeOfAFault(t *testing.T) {
	long.Only(t, "writes reports")
	inEmptyDir(t)
	const line = "raft --duration 15s --network wan --crash leader --set clients.timeout=500ms"
	require.NoError(t, os.WriteFile("shown.yaml", []byte(passes(t, "show "+line)), 0o644))

	digest := regexp.MustCompile(`digest \w{16}`)
	want := digest.FindString(passes(t, "run "+line))
	require.NotEmpty(t, want)
	require.Contains(t, passes(t, "run shown.yaml"), want)
}

func TestOwnPartitionOfAnAsynchronousNetworkPasses(t *testing.T) {
	long.Only(t, "writes a report")
	inEmptyDir(t)
	out := passes(t, "run raft --network async --partition leader --duration 15s")
	require.Contains(t, unwrapped(out), "note: a fault delayed or lost a message that the timing model promises")
}

func TestMissedFaultIsNamedByEveryCommand(t *testing.T) {
	long.Only(t, "writes reports")
	inEmptyDir(t)
	for _, command := range []string{"run raft", "sweep raft --seeds 2", "compare raft quorum --seeds 2"} {
		require.Regexp(t, "warning: .*n3 is a client", unwrapped(passes(t, command+" --duration 12s --crash 3")))
		require.Regexp(t, "warning: .*a fault begins before", unwrapped(passes(t, command+" --duration 6s --crash leader@2s --set warm-up=3s")))
	}
	out := passes(t, "run raft --crash leader --set warm-up=30s")
	require.Contains(t, out, "(1 outage of ")
	require.NotContains(t, out, "warning")
}

func TestTwoLeaderCrashesStopBothStores(t *testing.T) {
	long.Only(t, "writes a report")
	inEmptyDir(t)
	out := unwrapped(passes(t, "compare raft quorum --duration 10s --seeds 5 --crash leader@3s --crash leader@6s"))
	require.Contains(t, out, "down at the end (no quorum) in every run at each of the 2 points")
	require.Contains(t, out, "crash of n1 at 6s")
}
