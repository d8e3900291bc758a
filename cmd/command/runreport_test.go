package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBriefReportShowsWhatFaultsCost(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("failover.yaml", []byte(`
protocol: primary-backup
nodes: 3
duration: 3s
clients: {count: 1, timeout: 100ms, tokens: true, retry: {policy: fixed, base: 20ms}, workload: {think: 20ms}}
faults: [{kind: crash, node: primary, at: 1s, for: 1s}]`), 0o644))
	code, out, errs := lightcone(t, "run", "failover.yaml")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "% of the time (1 outage of ")
	require.NotContains(t, out, "snapshot")

	_, out, _ = lightcone(t, "run", "failover.yaml", "--set", "faults[0].kind=isolate", "--set", "protocol=raft", "--set", "faults[0].node=leader")
	require.Less(t, strings.Index(out, "write availability"), strings.Index(out, "note:"), "notes follow the table")

	_, out, _ = lightcone(t, "run", "failover.yaml", "--set", "params.snapshot-every=100000")
	require.Contains(t, out, "not reached: a snapshot is transferred")
}

func TestBriefReportGivesDowntimeWithoutAvailabilitySection(t *testing.T) {
	inEmptyDir(t)
	const paused = "{protocol: kv, nodes: 1, duration: 9s, faults: [{kind: pause, node: 0, at: 1s, for: 2s}, {kind: crash, node: 0, at: 4s, for: 3s}]}"
	require.NoError(t, os.WriteFile("paused.yaml", []byte(paused), 0o644))
	code, out, errs := lightcone(t, "run", "paused.yaml")
	require.Equal(t, exitPass, code, errs)
	require.Contains(t, out, "44.44  % of the time (2 outages, the longest 3s)")
}
