package tests

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/check"
)

func requireAllOperationsSucceed(t *testing.T, o *scenario.Outcome) {
	t.Helper()
	require.Positive(t, metricValue(t, o, meter.OKName))
	require.Zero(t, metricValue(t, o, meter.FailedName))
	require.Zero(t, metricValue(t, o, meter.UnknownName))
	require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName))
}

func TestStoresCompleteAllOperationsAtAnyRate(t *testing.T) {
	loads := [][]string{
		{"clients.rate=1/h", "duration=8h"},
		{"clients.rate=1/m", "duration=30m"},
		{"clients.rate=1/s", "duration=1m"},
		{"clients.rate=1000/s", "duration=2s"},
	}
	for _, store := range long.Size([]string{"kv", "overload"}, storesWithStarters()) {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			for _, sets := range loads {
				if store == "overload" { // its usual capacity is 100/s
					sets = append(slices.Clone(sets), "params.service=500us")
				}
				o := runStarter(t, store, 1, sets...)
				requireAllOperationsSucceed(t, o)
				require.Zero(t, metricValue(t, o, meter.RetriedName), sets)
			}
		})
	}
}

func TestExpiryOfAnIdleSessionFailsNoOperation(t *testing.T) {
	for store, key := range map[string]string{"kv": "expiry", "raft": "session-expiry", "primary-backup": "session-expiry"} {
		o := runStarter(t, store, 1, "params."+key+"=200ms", "clients.rate=3/s", "duration=20s")
		requireAllOperationsSucceed(t, o)
		require.Equal(t, sim.Pass, o.Overall(), store)
	}
}

func TestOverloadAgreesWithMM1AtAnyServiceTime(t *testing.T) {
	const (
		load      = 0.5
		roundTrip = 20 * time.Microsecond
	)
	operations := long.Size(4000, 100_000)
	// At this load, a mean of n latencies has a relative standard error of about 3.5/sqrt(n).
	tolerance := 4 * 3.5 / math.Sqrt(float64(operations))
	for _, service := range []time.Duration{time.Millisecond, 100 * time.Millisecond, 10 * time.Second} {
		o := runStarter(t, "overload", 1,
			fmt.Sprint("params.service=", service),
			fmt.Sprintf("clients.rate=%v/s", load/service.Seconds()),
			fmt.Sprint("duration=", time.Second+time.Duration(float64(operations)*float64(service)/load)),
			fmt.Sprint("network.latency=", roundTrip/2),
			"clients.timeout=1h",
			"clients.retry.policy=none")
		inSystem := service.Seconds()/(1-load) + roundTrip.Seconds()
		require.InEpsilon(t, load, metricValue(t, o, "utilisation"), tolerance/2, service)
		require.InEpsilon(t, 1000*inSystem, metricValue(t, o, meter.MeanName), tolerance, service)
	}
}

// With constant times, the busy time follows from the number of operations alone.
func TestOpeningSessionsIsNoLoad(t *testing.T) {
	const work, measured = 3.0, 599.0 // seconds
	sets := []string{"clients.rate=0.02/s", "clients.timeout=1h", "clients.workload.arrivals=constant", "duration=10m", "network.latency=1ms"}
	for metric, o := range map[string]*scenario.Outcome{
		"utilisation":      runStarter(t, "overload", 1, append(sets, "params.service=3s", "params.distribution=constant")...),
		metrics.Bottleneck: runStarter(t, "kv", 1, append(slices.Clone(sets), "processor.receive=3s")...),
	} {
		operations := metricValue(t, o, meter.AskedName)
		require.InDelta(t, operations*work/measured, metricValue(t, o, metric), work/measured, metric) // one may be cut short
		require.InDelta(t, 1000*work+2, metricValue(t, o, meter.MaximumName), 1, metric)
		require.Equal(t, 1.0, metricValue(t, o, meter.AttemptsPerName), metric)
	}
}

func TestConstantArrivalsAreEvenlySpacedInTotal(t *testing.T) {
	const gap = 10 * time.Millisecond
	firsts := map[sim.Time]bool{}
	for seed, clients := range []int{1, 2, 5, 7} {
		o := runStarter(t, "kv", uint64(seed), fmt.Sprint("clients.count=", clients), "clients.rate=100/s", "clients.workload.arrivals=constant", "duration=2s")
		require.InDelta(t, 100, len(o.History), 1)
		for i := 1; i < len(o.History); i++ {
			require.InDelta(t, gap, o.History[i].Invoke.Sub(o.History[i-1].Invoke), 10, "%d clients", clients)
		}
		firsts[o.History[0].Invoke] = true
	}
	require.Len(t, firsts, 4, "the phase depends on the seed")
}

// Without faults, an attempt fails exactly if its response takes longer than the timeout.
func TestRetriedOperationsAreThoseThatTimedOut(t *testing.T) {
	for _, timeout := range []time.Duration{100 * time.Millisecond, 400 * time.Millisecond, 5 * time.Second} {
		o := runStarter(t, "kv", 1, "network.latency=quantiles(p50=20ms,p99=200ms)", fmt.Sprint("clients.timeout=", timeout), "duration=30s")
		var asked, slow float64
		for _, op := range o.History {
			asked++
			if op.Outcome == check.OK && op.Return.Sub(op.Invoke) > timeout {
				slow++
			}
		}
		share := slow / asked
		require.InDelta(t, share, metricValue(t, o, meter.RetriedName), 0.005, timeout) // some are in flight at the end
		hasRow := slices.ContainsFunc(o.Overview().Metrics, func(m result.Measure) bool { return m.Name == meter.RetriedName })
		require.Equal(t, share > 0.01, hasRow, timeout)
	}
}

func TestSetupNamesTheTimeoutAndTheRetries(t *testing.T) {
	for set, want := range map[string]string{
		"nodes=1":                                      "250ms timeout; retries until a 1s deadline",
		"clients.retry.policy=none":                    "250ms timeout; no retries",
		"clients.retry.attempts=1":                     "250ms timeout; no retries",
		"clients.retry.attempts=3":                     "250ms timeout; up to 3 attempts until a 1s deadline",
		"clients.deadline=null":                        "250ms timeout; retries without a deadline",
		"clients.tokens=false":                         "250ms timeout; retries of reads until a 1s deadline",
		"clients.timeout=40ms":                         "40ms timeout; retries until a 1s deadline",
		"clients.deadline=100ms":                       "100ms timeout; retries until a 100ms deadline",
		"clients.retry.budget={tokens: 5, ratio: 0.1}": "250ms timeout; retries until a 1s deadline, a retry budget",
	} {
		s := planOfStarter(t, "kv", 1, set).Scenario
		require.Contains(t, scenario.SetupLines(s.Setup())[0], "; "+want+"; ", set)
	}
}

// A follower answers a stale read in one round trip from its own copy, even while it is cut off from the leader.
func TestStaleReadsReachTheFollowers(t *testing.T) {
	for _, store := range []string{"raft", "etcdraft"} {
		cut := "faults=[{kind: partition, from: [0], to: [1, 2], at: 3s, for: 3s}, {kind: partition, from: [1], to: [0, 2], at: 7s, for: 3s}]"
		stale := runStarter(t, store, 1, "params.reads=stale", "duration=10s", cut)
		require.Positive(t, metricValue(t, stale, meter.StaleName), store)

		calm := runStarter(t, store, 1, "params.reads=stale", "duration=5s")
		require.Contains(t, scenario.SetupLines(calm.Plan.Scenario.Setup())[0], "reading from a backup", store)
		requireAllOperationsSucceed(t, calm)
	}
}
