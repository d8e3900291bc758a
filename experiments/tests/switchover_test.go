package tests

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/check"
)

const backedUp = `
protocol: primary-backup
params: {replication: semi-sync}
nodes: 4
duration: 3s
clients: {count: 2, timeout: 100ms, tokens: true, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms}}
`

// succeededBetween counts the operations of a kind that succeeded between two times, given in milliseconds.
func succeededBetween(o *scenario.Outcome, kind check.Kind, from, to int64) (n int) {
	for _, op := range o.History {
		at := time.Duration(op.Return).Milliseconds()
		if op.Op.Kind == kind && op.Outcome == check.OK && from <= at && at < to {
			n++
		}
	}
	return n
}

// worldAt returns the state of backedUp at a time, and whether it can serve then.
func worldAt(t *testing.T, at time.Duration, sets ...string) (v sim.View, serving bool) {
	t.Helper()
	p := notedPlan(t, backedUp, sets...)
	w, err := sim.New(p.Config)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(at)))
	return w.View(), p.Instance.Serving(w.View())
}

func TestStrictPrimaryAcknowledgesNothingWhileBackupsAreLacking(t *testing.T) {
	const crash = "faults=[{kind: crash, node: 2, at: 1s, for: 1s}]"
	for name, sets := range map[string][]string{
		"the only backup":  {crash, "nodes=3"},
		"one of two":       {crash, "params.acks=2"},
		"sync":             {crash, "nodes=3", "params.replication=sync"},
		"lease":            {crash, "nodes=3", "params.lease=150ms"},
		"naive":            {crash, "nodes=3", "params.acks=2", "params.failover=naive"},
		"after a failover": {crash, "nodes=3", "faults[0].node=1"},
	} {
		t.Run(name, func(t *testing.T) {
			// A write that was confirmed just before the crash reaches its client within two delays of 1ms.
			require.Positive(t, succeededBetween(notedRun(t, backedUp, sets...), check.Put, 1003, 2000))
			sets = append(sets, "params.strict=true")
			o := notedRun(t, backedUp, sets...)
			require.Equal(t, sim.Pass, o.Overall())
			require.Zero(t, succeededBetween(o, check.Put, 1003, 2000))
			require.Positive(t, succeededBetween(o, check.Put, 2000, 3000))
			_, serving := worldAt(t, 1900*time.Millisecond, sets...)
			require.False(t, serving)
		})
	}
}

func TestStrictPrimaryKeepsServingLocalReads(t *testing.T) {
	o := notedRun(t, backedUp, "nodes=3", "params={strict: true, reads: local, lease: 150ms}",
		"clients.workload.mix={get: 1}", "faults=[{kind: stop, node: 1, at: 1s}]")
	require.Positive(t, succeededBetween(o, check.Get, 2000, 3000))
}

func TestStrictPrimaryWithTooFewNodesSaysSo(t *testing.T) {
	o := notedRun(t, backedUp, "nodes=3", "params.acks=2", "params.strict=true", "faults=[{kind: stop, node: 2, at: 1s}]")
	require.Zero(t, succeededBetween(o, check.Put, 0, 3000))
	require.Contains(t, o.Notes(), "params.strict refuses every write: acks is 2, but the number of backups is 1")
}

// laggingSuccessor asks for a switchover to a backup that is 40ms behind.
const laggingSuccessor = "faults=[{kind: disturb, from: [0, 1], to: [3], one-way: true, delay: 40ms, at: 500ms, for: 500ms}," +
	" {kind: ask, node: primary, operation: transfer, peers: [3], at: 1s}]"

func TestSwitchoverLosesNothingAndWaitsForNoTimeout(t *testing.T) {
	for _, mode := range []string{"replication=sync", "replication=semi-sync", "replication=async", "lease=1s", "strict=true", "failover=naive"} {
		t.Run(mode, func(t *testing.T) {
			sets := []string{laggingSuccessor, "params." + mode, "checks=[linearizable]"}
			o := notedRun(t, backedUp, sets...)
			require.Equal(t, sim.Pass, o.Overall())
			require.NotRegexp(t, "lost|two primaries", o.Notes())
			v, serving := worldAt(t, 1150*time.Millisecond, sets...) // a failover takes at least the timeout of 200ms
			require.True(t, serving)
			require.Equal(t, []sim.NodeID{3}, v.Holders("primary"))
		})
	}
}

func TestSwitchoverWithoutCatchUpLosesWrites(t *testing.T) {
	o := notedRun(t, backedUp, laggingSuccessor, "params.bug=switchover-without-catch-up")
	require.Equal(t, "no acknowledged write is lost", scenario.FirstFailed(o.Verdicts, sim.Violation).Name)
}

func TestPrimaryResumesAfterAnImpossibleSwitchover(t *testing.T) {
	for _, stopped := range []string{"0", "3"} { // the view service, the successor
		v, serving := worldAt(t, 1500*time.Millisecond,
			"faults=[{kind: stop, node: "+stopped+", at: 950ms}, {kind: ask, node: 1, operation: transfer, peers: [3], at: 1s}]")
		require.True(t, serving)
		require.Equal(t, []sim.NodeID{1}, v.Holders("primary"))
	}
}
