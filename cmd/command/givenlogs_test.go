package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestRunAnswersAQuestionOnGivenLogs(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("q.yaml", []byte("protocol: raft\nnodes: 3\nparams:\n  logs: [1 2, 1 1 1, \"1\"]\n"), 0o644))
	code, out, errs := lightcone(t, "run", "q.yaml")
	require.Equal(t, exitPass, code, errs)
	require.Regexp(t, `n0 +2 +1 2 +yes, from term 3 +n0 n1 n2\n +n1 +2 +1 1 1 +yes, from term 3 +n1 n2\n +n2 +2 +1 +no +n2\n`, out)
	require.Regexp(t, `In this run, n[01] is elected first`, out)

	for file, hasAnswer := range map[string]bool{"logs.svg": true, "report.html": true, "logs-question.svg": false} {
		data, err := os.ReadFile("out/q-1/" + file)
		require.NoError(t, err)
		require.Contains(t, string(data), "n1, term 2", file)
		require.Equal(t, hasAnswer, strings.Contains(string(data), "be elected"), file)
		require.Equal(t, hasAnswer, strings.Contains(string(data), `class="losable"`), file)
	}

	code, _, errs = lightcone(t, "run", "q.yaml", "--set", "params.logs=[1 2, 1 1 2, 1 1]")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "$.params.logs[1]: got term 2 after [1 1], but n0 has it after [1]")
}

func TestSweepCallsNoTimeoutSafeWithoutABound(t *testing.T) {
	long.Only(t, "four sweeps")
	inEmptyDir(t)
	sweep := func(network string) string {
		code, out, errs := lightcone(t, "sweep", "detector", "--nodes", "2", "--seeds", "5", "--set", "faults=null", "--set", "metrics=[mistakes]",
			"--set", "params={pairs: star, interval: 100ms}", "--set", "network="+network, "--vary", "params.timeout=110ms,5s,6s,7s")
		require.Equal(t, exitPass, code, errs)
		return strings.Join(strings.Fields(out), " ")
	}
	const latency = `latency: "exponential(mean=50ms)"`
	require.Contains(t, sweep("{"+latency+", timing: {model: synchronous, delta: 100ms}}"), "0 from 5s on")
	for _, network := range []string{"{" + latency + "}", "{" + latency + ", timing: {model: asynchronous}}"} {
		require.Contains(t, sweep(network), "these runs have none from 5s to 7s, but no timeout is safe")
	}

	code, out, _ := lightcone(t, "sweep", "detector", "--nodes", "2", "--seeds", "5", "--set", "faults=null", "--network", "async",
		"--vary", "params.timeout=1h,2h,3h", "--goal", "mistakes<=0")
	require.Equal(t, exitUndecided, code, out)
	require.Equal(t, 2, strings.Count(strings.Join(strings.Fields(out), " "), "no timeout is safe"), out)
}
