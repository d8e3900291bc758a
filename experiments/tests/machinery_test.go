package tests

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/check"
)

// A strict primary without backups refuses writes, and so opens no session, but it still reads from its store.
func TestReadsSucceedWhileWritesAreRefused(t *testing.T) {
	failed := func(sets ...string) map[check.Kind]int {
		sets = append(sets, "params.strict=true", "faults=[{crash: [4, 5], at: 30s}]")
		counts := map[check.Kind]int{}
		o := leanRun(t, planOfStarter(t, "kafka", 1, sets...))
		for _, op := range o.History {
			if op.Outcome != check.OK {
				counts[op.Op.Kind]++
			}
		}
		return counts
	}
	// A rare get fails if the retries of the writes drive it to the servers that are down, so the long run shows more.
	duration := fmt.Sprintf("duration=%ds", long.Size(45, 120))
	counts := failed(duration)
	require.Positive(t, counts[check.Put])
	require.Zero(t, counts[check.Get])
	require.Positive(t, failed(duration, "defaults=0.10.0")[check.Get])
}

// Both stores need a round trip to the leader, and one from there to the other replicas.
func TestPrimaryBackupHasTheTailOfRaft(t *testing.T) {
	for _, protocol := range []string{"primary-backup", "raft"} {
		o := starterRun(t, protocol, 1, "network.latency=10ms", "duration=30s")
		require.InDelta(t, 4*10, metricValue(t, o, meter.TailName), 0.01, protocol)
	}
}

// In the repro, a witness loses its disk, campaigns with the same ballot again, and gets a reply from its first term.
func TestWitnessIgnoresRepliesFromBeforeItLostItsDisk(t *testing.T) {
	data, err := os.ReadFile("testdata/inputs/witness-panic.json")
	require.NoError(t, err)
	r, err := experiments.Catalog().ReadRepro("repro.json", data)
	require.NoError(t, err)
	p, err := r.Plan()
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	require.NoError(t, o.Result.Err)
	requireVerdict(t, o, "linearizable", sim.Pass)
}
