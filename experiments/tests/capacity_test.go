package tests

import (
	"encoding/csv"
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
)

// A write takes a round trip to the leader, one to a follower, and that follower's write.
func TestThroughputNeedsNoProcessor(t *testing.T) {
	long.Only(t, "a store under load")
	for _, protocol := range []string{"raft", "etcdraft"} {
		o := input(t, "throughput-needs-processor", 1, "protocol="+protocol)
		require.InDelta(t, 1/(300e-6+300e-6+600e-6), metricValue(t, o, "throughput"), 1, protocol)
	}
}

func TestASerialDiskLimitsThroughput(t *testing.T) {
	long.Only(t, "makes many long runs")
	const sync, trips, clients = 4e-3, 4 * 200e-6, 50
	run := func(sets ...string) (throughput, median float64) {
		o := input(t, "disk-never-saturates", 1, append(sets, fmt.Sprint("clients.count=", clients))...)
		return metricValue(t, o, "throughput"), metricValue(t, o, meter.MedianName) / 1000
	}
	throughput, _ := run()
	require.InEpsilon(t, clients/(sync+trips), throughput, 0.02, "by default, writes overlap")

	throughput, median := run("disk.sync=serial", "warm-up=1s", "duration=3s")
	require.InEpsilon(t, 1/sync, throughput, 0.005)
	require.InEpsilon(t, clients*sync, median, 0.005)

	// A write waits for at most the sync in progress and its own.
	throughput, median = run("disk.sync=group")
	require.LessOrEqual(t, median, 2*sync+trips)
	require.GreaterOrEqual(t, throughput, 0.98*clients/(2*sync+trips))
	require.Less(t, throughput, 0.9*clients/(sync+trips))
}

// The mean wait is that of the Pollaczek-Khinchine formula for a constant service time.
func TestASerialDiskIsAnMD1Queue(t *testing.T) {
	const sync, trip = 4.0, 0.4 // ms
	writes := float64(long.Size(10_000, 400_000))
	for _, load := range []float64{0.3, 0.5, 0.8} {
		rate := load / sync * 1000
		o := input(t, "disk-never-saturates", 1, "nodes=1", "disk.sync=serial", "processor=null", "clients.start=500ms", "trace.events=1",
			fmt.Sprintf("duration=%.0fs", writes/rate), fmt.Sprintf("clients.workload={loop: open, rate: %g/s, mix: {put: 1}}", rate))
		want := load * sync / (2 * (1 - load))
		got := metricValue(t, o, meter.MeanName) - sync - trip
		t.Logf("load %v: waited %.4g ms, want %.4g ms", load, got, want)
		// In heavy traffic, the relative standard error is sqrt(2/n)/(1-load) (Whitt 1989). Light traffic has fewer waits.
		require.InEpsilon(t, want, got, 3*math.Sqrt(2/(writes*load))/(1-load), "load %v", load)
	}
}

// The leader is never idle, except during the failover. A follower handles a third as many messages.
func TestSaturationIsNoticedWhenTheLeaderChanges(t *testing.T) {
	o := input(t, "bottleneck-moves", 1)
	require.Contains(t, allNotes(o), "the bottleneck moves between")
	require.NotContains(t, allNotes(o), "swamped")
	const idle = 0.3 + 0.2 // at most an election timeout and a client's timeout, in seconds
	require.GreaterOrEqual(t, metricValue(t, o, result.BottleneckName), 1-idle/5)
	for node := range 3 {
		require.Less(t, metricValue(t, o, fmt.Sprintf("n%d: utilization", node)), 0.7)
	}

	o = input(t, "bottleneck-moves", 1, "clients.workload.think=30ms")
	require.NotContains(t, allNotes(o), "bottleneck")
}

// The leader handles six messages for each write.
func TestARunWithAProcessorPlotsItsCourse(t *testing.T) {
	o := input(t, "bottleneck-moves", 1, "duration=2s", "faults=[]", "trace.events=1")
	files, err := o.ResultFiles()
	require.NoError(t, err)
	data := map[string]string{}
	for _, f := range files {
		data[f.Name] = string(f.Data)
	}
	for _, label := range []string{"throughput (1/s)", "latency (ms)", "utilization (%)"} {
		require.Contains(t, data["load.svg"], label)
	}
	rows, err := csv.NewReader(strings.NewReader(data["load.csv"])).ReadAll()
	require.NoError(t, err)
	const perWrite = 6 * 200e-6
	want := map[string]float64{"to_s": 2, "throughput_per_s": 1 / perWrite, "latency_p50_ms": 12 * perWrite * 1000, "highest_utilization": 1}
	for i, column := range rows[0] {
		if value, ok := want[column]; ok {
			got, err := strconv.ParseFloat(rows[len(rows)-1][i], 64)
			require.NoError(t, err)
			require.InEpsilon(t, value, got, 0.25, column) // a period has some 20 responses, which come in bunches
			delete(want, column)
		}
	}
	require.Empty(t, want)
}

// By the utilization law, the utilization is the throughput times the mean cost of an operation.
func TestReadsAndWritesHaveTheirOwnCosts(t *testing.T) {
	const costs = "processor={receive: 100us, exceptions: [{operation: write, receive: 1ms}, {message: Request, receive: 250us}]}"
	for mix, cost := range map[string]float64{"{get: 1}": 250e-6, "{put: 1}": 1e-3, "{append: 1}": 1e-3, "{get: 3, put: 1}": 0.75*250e-6 + 0.25*1e-3} {
		o := input(t, "bottleneck-moves", 1, "nodes=1", "faults=[]", "duration=2s", "checks=[]", costs, "clients.workload.mix="+mix)
		require.InEpsilon(t, cost, metricValue(t, o, result.BottleneckName)/metricValue(t, o, "throughput"), 0.05, mix)
		require.Equal(t, mix == "{get: 1}", strings.Contains(allNotes(o), "exceptions[0] had no effect, since no client sent a write"), mix)
	}
}

func TestBadCapacitySettingsAreRefused(t *testing.T) {
	for set, want := range map[string]string{
		"disk={sync: serial}": "want disk.latency too",
		"disk.sync=fifo":      "serial",
		"clients.start=1s":    "want less than the scenario's duration",
		"processor.exceptions=[{operation: write, message: AppendEntries, send: 1ms}]": "want no message together with operation",
		"processor.exceptions=[{operation: read, timer: 1ms}]":                         "timer together with operation",
	} {
		_, _, err := experiments.Catalog().Open("testdata/inputs/disk-never-saturates.yaml", set)
		require.ErrorContains(t, err, want, set)
	}
}
