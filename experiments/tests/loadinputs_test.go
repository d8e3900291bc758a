package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
)

// The scenarios in testdata/load put the built-in protocols under an ordinary load. Most state their own expectation.

// sweepLoad sweeps a scenario of testdata/load. It requires that every run passes and every expectation holds.
func sweepLoad(t *testing.T, name string, o sweep.Options) *runs.Table {
	t.Helper()
	long.Only(t, "a sweep under load")
	s, err := sweep.New(experiments.Catalog(), "testdata/load/"+name+".yaml", o)
	require.NoError(t, err)
	w := swept(t, s)
	_, failed := w.Runs()
	require.Zero(t, failed)
	require.True(t, w.AsExpected(), "%+v", w.Expectations)
	return w.Table
}

// meansOf returns the mean of a metric at each point of a sweep.
func meansOf(t *testing.T, table *runs.Table, metric string) (means []float64) {
	t.Helper()
	m, err := table.Measure(metric)
	require.NoError(t, err)
	for point := range table.Points {
		means = append(means, table.Estimate(point, m, runs.Mean, runs.Confidence).Value)
	}
	return means
}

func TestLoadIsCarried(t *testing.T) {
	for name, o := range map[string]sweep.Options{
		"backup-resend-storm":    {},
		"raft-resend-storm":      {Seeds: "3"},
		"view-change-never-ends": {},
		"quorum-ignores-writes":  {},
		"hints-trickle":          {},
	} {
		t.Run(name, func(t *testing.T) {
			table := sweepLoad(t, name, o)
			require.NotEmpty(t, table.Points)
		})
	}
}

func TestLoadDoesNotKeepABackupOut(t *testing.T) {
	for _, promotions := range meansOf(t, sweepLoad(t, "backup-never-rejoins", sweep.Options{}), "promotions") {
		require.Equal(t, 1.0, promotions)
	}
}

// A follower that gets entries again acknowledges each, so a write costs two messages for each of the two followers.
func TestLoadDoesNotKeepAFollowerBehind(t *testing.T) {
	table := sweepLoad(t, "snapshots-forever", sweep.Options{Seeds: "1", Vary: []string{"params.snapshot-keep=16"}})
	require.InDelta(t, 2*2, meansOf(t, table, "messages_per_entry")[0], 0.05)
}

// An update takes four delays of 10 ms and a query two. The cases are an equal mix, only updates, and only queries.
func TestLoadOnAChainTakesTheTextbookDelays(t *testing.T) {
	table := sweepLoad(t, "chain-extra-round-trip", sweep.Options{})
	require.InDeltaSlice(t, []float64{30, 40, 20}, meansOf(t, table, "latency_mean"), 0.5)
}

// The points are raft and then etcdraft, each with a read index and with a lease.
func TestLoadOnFollowersIsServedAsFastAsByEtcd(t *testing.T) {
	means := meansOf(t, sweepLoad(t, "follower-read-waits", sweep.Options{Seeds: "3"}), "latency_mean")
	require.InEpsilonSlice(t, means[2:], means[:2], 0.02)
	require.Less(t, means[1], means[0], "a lease saves a round trip")
}

// The cases are a LAN, the same with a leader that is isolated for 250 ms, and a WAN.
func TestLoadOnMultiPaxosKeepsItsPace(t *testing.T) {
	const (
		commands  = 90
		followers = 2
		heartbeat = 0.05 // seconds, like the other times
		isolation = 0.25
	)
	table := sweepLoad(t, "multi-paxos-pace", sweep.Options{})
	seconds := meansOf(t, table, "time until all nodes learn all commands")
	require.Less(t, seconds[1], isolation+heartbeat+seconds[0])
	for point, messages := range meansOf(t, table, "messages") {
		heartbeats := seconds[point] / heartbeat
		require.InEpsilon(t, followers*(2+3*commands+2*heartbeats), messages, 0.05, table.Label(point))
	}
}

// A write takes four delays of 0.25 ms and a disk write of 5 ms. In a group commit, it first waits for the write in
// flight. The points are quorum, raft and primary-backup, each with parallel writes and with group commit.
func TestLoadOnAQuorumIsAlwaysCommittedInGroups(t *testing.T) {
	const alone = 4*0.25 + 5
	means := meansOf(t, sweepLoad(t, "quorum-disk-batches", sweep.Options{}), "latency_mean")
	require.InDelta(t, alone+5.0/2, means[0], 0.5, "the disk is nearly always busy, so the mean wait is half a write")
	require.InDelta(t, alone, means[2], 0.1)
	require.InDelta(t, alone, means[4], 0.1)
}

// The links are half full, so the backlog of a pause of 3 s is gone long before the measurement begins.
func TestLoadDoesNotKeepABDResending(t *testing.T) {
	long.Only(t, "a run under load")
	o := notedRun(t, `
protocol: abd
params: {home: true}
nodes: 3
duration: 18s
warm-up: 13s
network: {latency: 250us, bandwidth: 250kB/s}
disk: {latency: 2ms}
clients: {count: 2, start: 2s, timeout: 250ms, deadline: 2s, sticky: true, retry: {policy: full-jitter, base: 20ms, cap: 500ms},
  workload: {loop: open, rate: 440/s, keys: {count: 5000}}}
faults: [{kind: pause, node: 0, at: 4s, for: 3s}]`)
	require.Zero(t, metricValue(t, o, "error rate"))
}
