package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// twoStopped loses its majority unless it has five nodes.
const twoStopped = `name: stopped
protocol: raft
nodes: 3
duration: 3s
clients: {count: 1, timeout: 200ms, sticky: true, workload: {think: 100ms}}
faults: [{kind: stop, nodes: [0, 1], at: 1s}]
vary: {nodes: [3, 5]}
seeds: 2
metrics: [availability]
`

func TestRunWarnsOfADeadServiceBelowItsVerdict(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("stopped.yaml", []byte(twoStopped), 0o644))
	for _, flags := range [][]string{nil, {"--verbose"}} {
		code, out, errs := lightcone(t, append([]string{"run", "stopped.yaml"}, flags...)...)
		require.Equal(t, exitPass, code, errs)
		require.Regexp(t, `^stopped  seed 1  pass, with a warning\n3 servers.*\nfaults: .*\n\n(.+\n)+\nwarning: the service is down at the end \(no quorum\)`, out)
		require.Equal(t, 1, strings.Count(out, "down at the end"))
	}
	_, out, _ := lightcone(t, "run", "stopped.yaml", "--set", "nodes=5")
	require.NotContains(t, out, "warning")
}

func TestSweepWarnsOfADeadServiceHoweverItIsRun(t *testing.T) {
	long.Only(t, "repeats a sweep")
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("stopped.yaml", []byte(twoStopped), 0o644))
	succeed := func(args ...string) string {
		code, out, errs := lightcone(t, args...)
		require.Equal(t, exitPass, code, errs)
		return out
	}
	const want = "warning: The service is down at the end (no quorum) in 2 of 2 runs at nodes=3."
	require.Contains(t, succeed("sweep", "stopped.yaml"), "\n\n"+want+"\n")
	require.Contains(t, succeed("sweep", "stopped.yaml"), "\n\n"+want+"\n", "from the saved results")

	succeed("plan", "stopped.yaml", "--out", "planned")
	succeed("run", "planned", "--shard", "0/2")
	succeed("run", "planned", "--shard", "1/2")
	require.Contains(t, succeed("merge", "planned", "--out", "merged"), "\n\n"+want+"\n")
}
