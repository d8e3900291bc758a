package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const (
	deadVoter    = `{protocol: raft, nodes: 3, params: {logs: [1 2, 1 1, "1"]}, faults: [{stop: 2, at: 0s}]}`
	doomedEntry  = `{protocol: raft, nodes: 3, params: {logs: [1 2 2, 1 2, 1 1]}}`
	lamportStart = `{protocol: lamport, nodes: 3,
  params: {execution: {start: [10, 0, 5], events: [a, b c, d], messages: [a -> b, c -> d]}}}`
	givenMulticast = `{protocol: causal-broadcast, nodes: 3,
  params: {execution: {events: [a b, c d, e f], messages: [a -> c, a -> f, d -> b, d -> e]}}}`
	slowSync = `{protocol: idle, nodes: 2, duration: 1m, network: 3s,
  clocks: {steps: [{at: 0s, by: -5s, nodes: [1]}], sync: {method: ntp, every: 100s}}}`

	// Every exchange takes 800 ms, on a network whose least delay is 200 ms.
	cristianBound = `{protocol: idle, nodes: 2, duration: 1m, warm-up: 5s, network: 200ms, clocks: {sync: 10s},
  faults: [{kind: disturb, from: [0], to: [1], one-way: true, at: 0s, delay: 400ms}]}`
)

func TestExercisesHaveTheTextbookAnswer(t *testing.T) {
	const transcript = "trace --format transcript"
	for _, c := range []struct {
		name, source, command, set string
		want, unwanted             string // patterns
	}{
		{"stopped voter", deadVoter, "run", "", "n1 2 1 1 no n1 n2 2 1 no, stopped .* n0 can be elected", "ignores|planted"},
		{"restarted voter", deadVoter, "run", "faults=[{crash: 2, at: 0s, for: 1s}]", "ignores faults.* n0 and n1 can", "stopped"},
		{"restart after the run", deadVoter, "run", "faults=[{crash: 2, at: 0s, for: 1h}]", "ignores faults.* n0 and n1 can", "stopped"},
		{"late stop", deadVoter, "run", "faults=[{stop: 2, at: 1s}]", "ignores faults.* n0 and n1 can", "stopped"},
		{"no majority", deadVoter, "run", "faults=[{stop: [1, 2], at: 0s}]", "No server can be elected", "Safe|raise duration"},
		{"doomed entry", doomedEntry, "run", "", `committed or lost[^:]*: term 2 at index 3\. Can never[^:]*: term 1 at index 2\.`, "ignores"},

		{"start", lamportStart, "run", "", "to b 11 .* from a 12 .* to d 13 .* from c 14 ", ""},
		{"receiver starts ahead", lamportStart, "run", "params.execution.start=[0, 0, 1000000000]", "to d 3 .* from c 1000000001 ", ""},
		{"start in an exam", lamportStart, "trace --format svg --no-stamps", "", `a \(clock was 10\)`, ">11<"},
		{"too few starts", lamportStart, "run", "params.execution.start=[1]", "start: got 1 value, want one for each of the 3", ""},
		{"negative start", lamportStart, "run", "params.execution.start=[1, -1, 1]", `start\[1\]: got -1, want 0 to`, ""},
		{"start of vectors", lamportStart, "run", "protocol=vector", "start: .* protocol lamport", ""},
		{"start of multicasts", lamportStart, "run", "protocol=causal-broadcast", "start: .* protocol lamport", ""},

		{"multicast", givenMulticast, "run", "", "n2 holds back the message of d at e, and delivers it at f, after delivering a", "note:"},
		{"multicast in order", givenMulticast, "run", "params.execution.events=[a b, c d, f e]", "No message is held back", "holds"},
		{"lost multicast", givenMulticast, "run", `network.drop=["n0->n2#1"]`, "f did not happen.* never delivers it", "violation"},
		{"duplicate multicast", givenMulticast, "run", "network.duplicate=1", "discards a", "violation"},
		{"multicast with a bug", givenMulticast, "run", "params.bug=only-fifo", "violation: causal order", "holds back"},
		{"multicast in an exam", givenMulticast, "trace --format svg --no-stamps", "", "from d to e", `hold|deliver|\[1`},

		{"slow sync", slowSync, transcript, "", `stepped by 5s \(round trip 6s`, ""},
		{"time for one try", slowSync, transcript, "clocks.sync.every=7s", `stepped by 5s \(round trip 6s`, ""},
		{"former timeout", slowSync, "run", "defaults=0.9.0", "timeout of 1s.* digest baaf1cef5325feba", ""},
		{"short timeout", slowSync, "run", "clocks.sync.timeout=5s", "timeout of 5s; raise clocks.sync.timeout", "Cristian"},
		{"long timeout", slowSync, "run", "clocks.sync.timeout=101s", "timeout: .* at most clocks.sync.every", ""},
		{"bound", cristianBound, "run", "", "max Cristian bound 200 ms round trip of max Cristian bound 800 ms", ""},
		{"bound with constant delays", cristianBound, "run --verbose", "faults=null", "max Cristian bound 0 ms", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			args := strings.Fields(c.command)
			if c.set != "" {
				long.Only(t, "writes a report for each variation")
				args = append(args, "--set", c.set)
			}
			_, out, errs := onScenario(t, args[0], c.source, args[1:]...)
			text := strings.Join(strings.Fields(out+errs), " ")
			require.Regexp(t, c.want, text)
			if c.unwanted != "" {
				require.NotRegexp(t, c.unwanted, text)
			}
		})
	}
}

func TestCausalCheckNamesAViolatedStrongerModel(t *testing.T) {
	inEmptyDir(t)
	check := func(lastRead, checks string, wantCode int) string {
		const history = "client,operation,key,value\nP1,write,x,1\nP2,write,x,2\nP3,read,x,1\nP3,read,x,2\nP3,read,x,"
		require.NoError(t, os.WriteFile("h.csv", []byte(history+lastRead), 0o644))
		code, out, errs := lightcone(t, "check", "h.csv", "--checks", checks)
		require.Equal(t, wantCode, code, errs)
		return out
	}
	require.Contains(t, check("1", "causal", exitPass), "note: causal-memory, which many courses mean, is violated")
	require.NotContains(t, check("2", "causal", exitPass), "note:")
	require.NotContains(t, check("1", "causal,causal-memory", 1), "note:")
}
