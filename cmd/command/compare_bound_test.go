package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// If no request got a response, only a lower bound on the latency is known.
func TestCompareMarksLowerBounds(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("dead.yaml", []byte(`protocol: kv
nodes: 1
duration: 10s
clients: {count: 1, timeout: 300ms, workload: {loop: open, rate: 10/s}}
faults: [{kind: crash, node: 0, at: 0s}]
`), 0o644))
	lightcone(t, "run", "dead.yaml", "--out", "first")
	lightcone(t, "run", "dead.yaml", "--seed", "2", "--out", "second")
	_, out, _ := lightcone(t, "compare", "first", "second", "--metric", "latency, median")
	require.Regexp(t, `latency, median +> 300 ms +> 300 ms +both are lower bounds\n`, out, "that are equal, which says nothing of the values")
	lightcone(t, "run", "dead.yaml", "--set", "faults=[]", "--out", "well")
	_, out, _ = lightcone(t, "compare", "first", "well", "--metric", "latency, median")
	require.Regexp(t, `latency, median +> 300 ms +2 ms +< -298 +no confidence interval\n`, out)
	_, out, _ = lightcone(t, "compare", "well", "first", "--metric", "latency, median")
	require.Regexp(t, `latency, median +2 ms +> 300 ms +> \+298 +no confidence interval\n`, out)
}

func TestLowerBoundsSurviveShardsAndSavedResults(t *testing.T) {
	long.Only(t, "writes the reports of several sweeps")
	inEmptyDir(t)
	// Every operation is abandoned at the timeout.
	require.NoError(t, os.WriteFile("dead.yaml", []byte(`protocol: kv
nodes: 1
duration: 2s
seeds: 6
metrics: [latency_mean]
clients: {count: 1, timeout: 300ms, workload: {loop: open, rate: 10/s}}
faults: [{kind: crash, node: 0, at: 0s}]
`), 0o644))
	lightcone(t, "plan", "dead.yaml", "--out", "parts")
	lightcone(t, "run", "parts", "--shard", "0/2")
	lightcone(t, "run", "parts", "--shard", "1/2")
	_, out, errs := lightcone(t, "merge", "parts", "--out", "dead")
	require.Regexp(t, `  > [\d.]+ m?s\b`, out, errs)

	_, out, _ = lightcone(t, "compare", "dead", "dead")
	require.Contains(t, out, "both are lower bounds, 12 runs with a lower bound")
	require.NotContains(t, out, "no difference beyond chance")

	lightcone(t, "sweep", "dead.yaml", "--set", "faults=[]", "--out", "well")
	code, out, _ := lightcone(t, "compare", "well", "dead")
	require.Equal(t, exitFailed, code, out)
	require.Contains(t, out, "or more")

	lightcone(t, "sweep", "dead.yaml", "--set", "clients.timeout=900ms", "--out", "patient")
	code, out, _ = lightcone(t, "compare", "dead", "patient")
	require.Equal(t, 4, code, out)
}
