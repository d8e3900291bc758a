package command

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/deployment"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

func TestRunLeadsWithReadsFromBackups(t *testing.T) {
	inEmptyDir(t)
	const file = "{protocol: primary-backup, nodes: 3, duration: 10s, network: 5ms..30ms, clients: 3, params: {reads: stale}}"
	require.NoError(t, os.WriteFile("backup-reads.yaml", []byte(file), 0o644))
	for _, c := range []struct{ scenario, note string }{
		{"backup-reads.yaml", "no read was stale"},
		{"primary-backup --set params.replication=async --set params.lag=200ms --set params.reads=stale", "clients read stale data"},
	} {
		out := outputOf(t, "run "+c.scenario)
		require.Contains(t, out, c.note)
		require.Regexp(t, `(?m)^ *stale reads .*\n *reads that miss own writes `, out)
		require.NotContains(t, out, "linearizable")
		long.Only(t, "the second scenario runs for a minute")
	}
}

// A read from a backup misses exactly the writes of the last lag, if messages take no time. With Poisson arrivals, there is such
// a write to its key with probability 1 - exp(-rate × lag).
func TestStaleReadsFollowFromTheLag(t *testing.T) {
	inEmptyDir(t)
	const (
		clients = 3
		rate    = 20 // operations of each client per second, half of them writes
		keys    = 4
	)
	seconds := long.Size(30, 300)
	for _, c := range []struct {
		lag    float64 // in seconds
		layout string
	}{
		{0.2, "nodes: 3, network: 10us"},
		{0.05, "nodes: 6, params: {witnesses: 3}, network: 10us"},
		{0, "nodes: 3, params: {ping: 1s, timeout: 4s}, network: 10us"}, // no backup waits for a heartbeat to apply a write
		{0.2, "sites: {a: 2}"},
	} {
		file := fmt.Sprintf("{protocol: primary-backup, duration: %ds, %s, clients: {count: %d, timeout: 1s, sticky: true, "+
			"workload: {loop: open, rate: %d/s, keys: {count: %d}, mix: {get: 1, put: 1}}}}", seconds, c.layout, clients, rate, keys)
		require.NoError(t, os.WriteFile("lag.yaml", []byte(file), 0o644))
		got := metricsOfRun(t, fmt.Sprintf("lag.yaml --set params.reads=stale --set params.replication=async --set params.lag=%vs", c.lag))
		ownWrites := rate / 2.0 / keys * c.lag
		reads := float64(clients * rate / 2 * seconds)
		tolerance := 4 * math.Sqrt(0.25/reads) // four standard errors of a share, at most
		require.InDelta(t, 1-math.Exp(-clients*ownWrites), got[meter.StaleName], tolerance, "%+v", c)
		require.InDelta(t, 1-math.Exp(-ownWrites), got[meter.OwnWritesName], tolerance, "%+v", c)
		long.Only(t, "tries further layouts")
	}
}

func TestReadsReturnToRestartedBackup(t *testing.T) {
	long.Only(t, "has three runs of a minute")
	inEmptyDir(t)
	const store = "primary-backup --nodes 3 --set params.reads=stale --set params.replication=async --set params.lag=1s --set warm-up=20s"
	healthy := metricsOfRun(t, store)[meter.StaleName]
	require.Greater(t, healthy, 0.5)
	require.InDelta(t, healthy, metricsOfRun(t, store+" --crash 2@5s+5s")[meter.StaleName], 0.02)
	alone := metricsOfRun(t, store+" --crash 2@5s")
	require.Zero(t, alone[meter.StaleName], "the primary serves the reads")
	require.Equal(t, 1.0, alone[meter.AvailabilityName])
}

func TestStressCountsWritesLostToStalePromotion(t *testing.T) {
	long.Only(t, "runs stress three times")
	inEmptyDir(t)
	for arguments, promotes := range map[string]bool{
		"patroni":                               true,
		"redis-sentinel":                        true,
		"patroni --set params.replication=sync": false, // Patroni promotes only a synchronous standby
	} {
		further := deploymentsOf(t, arguments+" --set params.promote-stale=true")[0].Further
		for _, name := range []string{"successor-fails", "crash-in-rolling-restart"} {
			row := further[slices.IndexFunc(further, func(row *deployment.FurtherRow) bool { return row.Name == name })]
			require.NotEqual(t, deployment.Violation, row.Harm, "%s: %s", arguments, name)
			// Either a promotion discards the latest writes, or their only copy is on the server that stays down.
			require.Positive(t, row.LostWrites, "%s: %s", arguments, name)
			require.Equal(t, promotes, row.Harm != deployment.Down, "%s: %s", arguments, name)
		}
	}
}

func TestStaleSettingsRaiseNoAlarm(t *testing.T) {
	long.Only(t, "has five hunts")
	inEmptyDir(t)
	const (
		promotion = " --set params.promote-stale=true"
		reads     = " --set params.reads=stale"
		witnesses = " --set params.witnesses=3 --set nodes=6 --set params.lease=150ms --set params.replication=async --set params.lag=30ms"
		// The check of progress needs seconds without a new fault.
		longCrashes = " --set duration=30s --set clients.count=1" +
			` --set faults=[{"kind":"crash","up":"exponential(mean=10s)","down":"exponential(mean=15s)"}]`
	)
	hunt := fmt.Sprintf("hunt failover-hunt --set duration=10s --runs %d", tier.Size(5, 50, 2000))
	for _, settings := range []string{promotion, reads, promotion + reads, promotion + reads + witnesses, promotion + longCrashes} {
		code, out, errs := lightcone(t, strings.Fields(hunt+settings)...)
		require.Equal(t, exitPass, code, "%s\n%s%s", settings, out, errs)
		t.Log(out)
	}
}
