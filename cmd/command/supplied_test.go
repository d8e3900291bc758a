package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestVariedKeysCompleteAScenarioAndChangeNothingElse(t *testing.T) {
	inEmptyDir(t)
	const incomplete = "protocol: raft\nnodes: 3\nduration: 2s\nclocks: {sync: {method: cristian}}\n"
	require.NoError(t, os.WriteFile("two.yaml", []byte(incomplete+"vary: {clocks.sync.every: [1s, 2s], params.heartbeat: [400ms, 20ms]}\n"), 0o600))
	require.NotContains(t, passes(t, "run two.yaml"), "params.heartbeat")

	long.Only(t, "runs a sweep and stress")
	require.NoError(t, os.WriteFile("cases.yaml", []byte(incomplete+"vary: {design: {cases: {a: {nodes: 3}, b: {nodes: 5}}}}\n"), 0o600))
	require.Contains(t, passes(t, "sweep cases.yaml --seeds 2 --vary clocks.sync.every=1s,2s --vary design=a"), "2 points")
	passes(t, "stress raft --seeds 2 --set clocks.sync.method=cristian --vary clocks.sync.every=1s,2s --crash 0@10s+30s --crash 1@90s")
}

func TestGapAboutTheLeaderNeedsOne(t *testing.T) {
	code, _, errs := lightcone(t, "run", "cassandra", "--set", "not-modeled=[{faults: [crash], failover-adds: 1s, why: Slow.}]")
	require.Equal(t, exitUsage, code)
	require.Contains(t, oneLine(errs), "the protocol has no leader")
}
