package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMaelstromNoticesAFlagWithAnEnDash(t *testing.T) {
	inEmptyDir(t)
	_, _, errs := lightcone(t, "maelstrom", "test", "--bin", "absent", "–-nemesis", "partition", "rate", "--", "--seed")
	require.Contains(t, errs, `"–-nemesis" goes to the node as an argument; for the flag, write --nemesis`)
	require.Equal(t, 1, strings.Count(errs, "goes to the node"))
}

func TestMaelstromReportsAllBadFlags(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "maelstrom", "test", "-w", "brodcast", "--bin", "absent", "--node-count", "0", "--rate", "-1", "--time-limit", "0",
		"--nemesis", "partion", "--concurrency", "x", "--availability", "2", "--consistency-models", "fast", "--latency-dist", "z", "--test-count", "0")
	require.Equal(t, exitUsage, code)
	for _, flag := range []string{"workload", "bin", "node-count", "rate", "time-limit", "nemesis", "concurrency", "availability",
		"consistency-models", "latency-dist", "test-count"} {
		require.Contains(t, errs, "lightcone: --"+flag+" is ")
	}
	require.NotContains(t, errs, "scenario.yaml")
}

const ofScript = "nodes: 3\nduration: 20s\nmaelstrom: {bin: ., workload: echo}\n"

func TestMaelstromRefusesFaultsOnItsHosts(t *testing.T) {
	inEmptyDir(t)
	for _, fault := range []string{"{kind: crash, node: 3, at: 1s}", "{kind: pause, node: 4, at: 1s}", "{kind: partition, nodes: [0, 3], at: 1s}"} {
		require.NoError(t, os.WriteFile("s.yaml", []byte(ofScript+"faults: ["+fault+"]\n"), 0o644))
		code, _, errs := lightcone(t, "run", "s.yaml")
		require.Equal(t, exitUsage, code, fault)
		require.Regexp(t, "s.yaml:4:.*a node from 0 to 2", errs)
	}
}
