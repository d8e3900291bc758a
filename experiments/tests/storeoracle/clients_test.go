package storeoracle

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
)

func TestStaleReadsDoNotDependOnANanosecondOfThinking(t *testing.T) {
	stale := func(think string) float64 {
		o := outcomeOf(t, "primary-backup", "duration=1s", "network={latency: 1ms}", "params={replication: async, lag: 3ms, reads: stale}",
			"clients={count: 1, timeout: 100ms, workload: {loop: closed, keys: {count: 1}, think: "+think+"}}")
		return metricOf(t, o, meter.StaleName).Value
	}
	require.Positive(t, stale("1ns"))
	require.InEpsilon(t, stale("1ns"), stale("0s"), 0.1)
}

func TestStepOfAClientsClockIsNoWait(t *testing.T) {
	served := func(fault string) float64 {
		return metricOf(t, outcomeOf(t, "raft", "duration=6s", "clients=1", "faults=["+fault+"]"), meter.ServedName).Value
	}
	require.Equal(t, 1.0, served("{kind: clock-step, node: 3, by: 2s, at: 4s}"))
	require.Less(t, served("{kind: pause, node: 3, for: 2s, at: 2s}"), 1.0)
}

func TestSlightDelayOfAClientHidesNoStall(t *testing.T) {
	byTime := func(more ...string) float64 {
		sets := []string{"duration=6s", "clients={count: 1, timeout: 100ms, workload: {}}", "disk.latency=1ms",
			"faults[]={kind: disk-slow, nodes: [0, 1, 2], factor: 10000, at: 2s}"}
		return metricOf(t, outcomeOf(t, "raft", append(sets, more...)...), result.ByTimeName).Value
	}
	require.Less(t, byTime(), 0.9)
	require.Less(t, byTime("faults[]={kind: disturb, from: [3], delay: 1ms, at: 1s}"), 0.9)
	require.Equal(t, 1.0, byTime("faults[]={kind: disturb, from: [3], delay: 1s, at: 1s}"), "such a delay fails every attempt by itself")
}
