package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

func TestSetupLinesNameWhatIsSet(t *testing.T) {
	const starter = "; 3 clients, 30 operations/s; 250ms timeout; retries until a 1s deadline; 10 keys; delays of 500µs..1.5ms in order; 1m"
	lines := func(set ...string) string {
		s, _, err := experiments.Catalog().StartersFirst().Open("raft", set...)
		require.NoError(t, err)
		return strings.Join(scenario.SetupLines(s.Setup()), "\n")
	}
	require.Contains(t, lines(), starter, "the short forms add nothing")
	for set, want := range map[string]string{
		"network.bandwidth=100kbit/s":                   "; bandwidth of 100kbit/s;",
		"network.bandwidth=2MB/s":                       "; bandwidth of 16Mbit/s;",
		"network={bandwidth: 1Gbit/s, queue: 64kB}":     "; bandwidth of 1Gbit/s, link buffers of 64kB;",
		"network.duplicate=0.1":                         ", 10 % duplicated;",
		"network.reorder={share: 5%, by: 3ms}":          ", 5 % reordered;",
		"network.drop=[n0->n1#3]":                       ", 1 listed message dropped;",
		"disk={latency: 1ms..2ms, sync: group}":         "; disk latency of 1ms..2ms, group disk syncs;",
		"processor={receive: 2ms, send: 1ms}":           "; processor time of 2ms to receive and 1ms to send;",
		"processor.queue=100":                           "; a processor, a queue of 100 messages;",
		"clients.workload.mix={get: 6, put: 1, cas: 1}": "; 75 % reads,",
		"clients.workload.mix={put: 1}":                 "; only writes,",
		"clients.workload.mix={get: 1}":                 "; only reads,",
		"clients.workload.keys.count=1":                 "; 1 key;",
		"clocks.offset=-5ms..5ms":                       "; clock offsets of -5ms..5ms;",
		"network.loss=0":                                starter,
	} {
		require.Contains(t, lines(set), want, set)
	}
}

func TestEveryCommandNamesTheBandwidth(t *testing.T) {
	long.Only(t, "writes the reports of three commands")
	inEmptyDir(t)
	for _, args := range [][]string{
		{"run", "raft"},
		{"sweep", "raft", "--vary", "network.loss=0,1%", "--seeds", "2"}, // the rest of the network differs
		{"compare", "raft", "abd", "--seeds", "2"},
	} {
		dir := args[0]
		out := printed(t, append(args, "--set", "network.bandwidth=100kbit/s", "--duration", "2s", "--out", dir)...)
		require.Contains(t, strings.Join(strings.Fields(out), " "), "bandwidth of 100kbit/s", dir)
		report, err := os.ReadFile(dir + "/report.md")
		require.NoError(t, err)
		require.Contains(t, string(report), "andwidth of 100kbit/s", dir)
	}
}
