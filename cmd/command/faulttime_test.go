package command

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/simtest/long"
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
	require.Contains(t, unwrapped(out), "note: a fault overrode the timing model")
}
