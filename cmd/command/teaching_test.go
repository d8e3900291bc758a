package command

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCrashWithoutLiveMonitorIsReported(t *testing.T) {
	const detector = "protocol: detector\nnodes: 5\nduration: 10s\nnetwork: {latency: 10ms}\n"
	for name, test := range map[string]struct{ pairs, faults, undetected, note string }{
		"neighbors":          {"ring", "{kind: stop, nodes: [1, 2], at: 2s}", "1", "no live node suspects n2"},
		"hub":                {"star", "{kind: stop, node: 0, at: 2s}", "1", "no live node suspects n0"},
		"hub restarts":       {"star", "{kind: crash, node: 0, at: 2s, for: 1s}", "1", ""},
		"monitor dies later": {"ring", "{kind: stop, node: 2, at: 2s}, {kind: stop, node: 1, at: 5s}", "0", "no live node suspects n2"},
		"monitor restarts":   {"ring", "{kind: stop, node: 2, at: 2s}, {kind: crash, node: 1, at: 2s, for: 1s}", "0", ""},
		"all pairs":          {"all", "{kind: stop, nodes: [1, 2], at: 2s}", "0", ""},
	} {
		t.Run(name, func(t *testing.T) {
			source := detector + "params: {pairs: " + test.pairs + ", delay-bound: 10ms}\nfaults: [" + test.faults + "]"
			_, out, errs := onScenario(t, "run", source, "--verbose")
			require.Regexp(t, `undetected crashes +`+test.undetected+` `, out, errs)
			require.Contains(t, out, "strong completeness for nodes with a live monitor")
			_, out, _ = onScenario(t, "run", source)
			if test.note == "" {
				require.NotContains(t, out, "no live node suspects")
			} else {
				require.Contains(t, out, test.note)
			}
		})
	}
}

func TestCheckThatHeldOnceSaysSo(t *testing.T) {
	const source = "protocol: idle\nnodes: 2\nduration: 10s\nfaults: [{kind: stop, node: 0, at: 1s}]\n"
	for _, checks := range []string{"", "checks: [all nodes are up]"} {
		_, out, errs := onScenario(t, "run", source+checks)
		require.Contains(t, out, "passed: all nodes are up together at some time", errs)
	}
}

// n1 is 5 s ahead and both delays are 20 ms, so by RFC 5905, section 8, the offset is -5 s whatever the processors spend.
func TestNTPCancelsProcessingTime(t *testing.T) {
	const source = `
protocol: idle
nodes: 2
duration: 500ms
network: {latency: 20ms}
clocks: {steps: [{at: 0s, by: 5s, nodes: [1]}], sync: {method: ntp, every: 1s}}
processor: `
	for processor, timestamps := range map[string]string{
		"{exceptions: [{nodes: [0], send: 10ms}]}":              "T1 5s, T2 20ms, T3 30ms, T4 5.05s",
		"{exceptions: [{nodes: [0], receive: 6ms}]}":            "T1 5s, T2 20ms, T3 26ms, T4 5.046s",
		"{exceptions: [{nodes: [1], send: 4ms, receive: 9ms}]}": "T1 5.004s, T2 24ms, T3 24ms, T4 5.044s",
		"{send: 1ms, receive: 7ms}":                             "T1 5.001s, T2 21ms, T3 29ms, T4 5.049s",
	} {
		t.Run(processor, func(t *testing.T) {
			_, out, errs := onScenario(t, "trace", source+processor, "--format", "transcript", "--strict")
			require.Contains(t, out, "clock stepped by -5s (round trip 40ms; "+timestamps+")", errs)
		})
	}
	_, out, _ := onScenario(t, "trace", source+"{exceptions: [{nodes: [0], send: 10ms}]}", "--format", "transcript", "--set", "clocks.sync.method=cristian")
	require.Contains(t, out, "clock stepped by -5.005s", "Cristian's algorithm has only one server timestamp")
}
