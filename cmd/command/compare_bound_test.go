package command

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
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
	_, out, _ := lightcone(t, "compare", "first", "second", "--measure", "latency, median")
	require.Regexp(t, `latency, median, ms +\d+ +> 300 +> 300 +both are lower bounds\n`, out, "that are equal, which says nothing of the values")
	lightcone(t, "run", "dead.yaml", "--set", "faults=[]", "--out", "well")
	_, out, _ = lightcone(t, "compare", "first", "well", "--measure", "latency, median")
	require.Regexp(t, `latency, median, ms +\d+ +> 300 +2 +< -298 +no confidence interval\n`, out)
	_, out, _ = lightcone(t, "compare", "well", "first", "--measure", "latency, median")
	require.Regexp(t, `latency, median, ms +\d+ +2 +> 300 +> \+298 +no confidence interval\n`, out)
}
