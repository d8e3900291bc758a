package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestSummaryOfALostMajorityHasItsLoopOnce(t *testing.T) {
	long.Only(t, "hunts a whole table")
	inEmptyDir(t)
	_, out, errs := lightcone(t, "tolerates", "paxos", "--max-down", "2", "--events", "60000", "-v")
	summary := regexp.MustCompile(`(?s)n\d and n\d stay down.*?\nstuck: `).FindString(out)
	require.Regexp(t, `\nloop, \d+ times`, summary, out+errs)
	require.LessOrEqual(t, strings.Count(summary, "\n"), 15, summary)
}

// oneAck loses the write "new": the only backup that has it is not the one that takes over.
const oneAck = `protocol: primary-backup
nodes: 4
duration: 3s
network: 10ms
params: {replication: semi-sync, acks: 1, bug: stale-promotion}
faults:
  - {partition: [[1], [2]], at: 990ms}
  - {crash: 1, at: 1050ms}
clients:
  count: 1
  timeout: 500ms
  workload: {loop: none}
  requests:
    - {at: 500ms, to: 1, operation: put, key: x, value: old}
    - {at: 1s, to: 1, operation: put, key: x, value: new}
    - {at: 2s, to: 2, operation: get, key: x}
`

func TestSummaryShowsTheLostWriteAndNamesTheWholeRun(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("one-ack.yaml", []byte(oneAck), 0o644))
	_, out, errs := lightcone(t, "run", "one-ack.yaml")
	require.Regexp(t, `n1 gets #2 put x new (?s:.*)\n  > .* acknowledges 2@1;.* sends #2 ok\n`, out, errs)
	require.NotRegexp(t, `> .* acknowledges 1@1`, out)

	command := regexp.MustCompile(`every step: lightcone (.*)`).FindStringSubmatch(out)
	require.NotNil(t, command, out)
	_, out, _ = lightcone(t, strings.Fields(command[1])...)
	require.Regexp(t, `^every step:\n  0s +n0 starts(?s:.*)acknowledges 1@1(?s:.*)fault: n1 crashes(?s:.*)violation`, out)
}
