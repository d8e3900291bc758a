package tests

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
	"lightcone/sim/check"
)

func metricValue(t *testing.T, o *scenario.Outcome, name string) float64 {
	t.Helper()
	return scenariotest.MeasureNamed(t, o, name).Value
}

func allNotes(o *scenario.Outcome) string { return strings.Join(o.Notes(), "\n") }

// The operations that are pending at the end get the outcomes that they have in a longer run.
func TestPendingOperationsEndAsInALongerRun(t *testing.T) {
	long.Only(t, "makes many long runs")
	const end = 3 * time.Second
	for name, c := range map[string]struct {
		input string
		sets  []string
	}{
		"retries":                          {"retrying-counts-as-failed", nil},
		"a protocol that cannot be forked": {"retrying-counts-as-failed", []string{"protocol=etcdraft"}},
		"an open loop":                     {"retrying-counts-as-failed", []string{"clients.workload={loop: open, rate: 30/s}"}},
		"an outage at the end":             {"retrying-counts-as-failed", []string{"faults=[{kind: crash, nodes: [0, 1], at: 2500ms, for: 1s}]"}},
		"many in flight":                   {"steady-load-called-backlog", nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := input(t, c.input, 1, append(c.sets, fmt.Sprint("duration=", end))...)
			longer := input(t, c.input, 1, append(c.sets, "duration=5s")...)
			var sum, n, pending float64
			for _, op := range longer.History {
				if op.Invoke >= sim.Time(time.Second) && op.Invoke <= sim.Time(end) {
					require.Equal(t, check.OK, op.Outcome)
					sum += meter.Milliseconds(op.Return.Sub(op.Invoke))
					n++
					if op.Return > sim.Time(end) {
						pending++
					}
				}
			}
			require.Positive(t, pending)
			require.Equal(t, pending, metricValue(t, o, meter.UnderWayName))
			require.Equal(t, n-pending, metricValue(t, o, meter.OKName))
			require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName))
			mean := scenariotest.MeasureNamed(t, o, meter.MeanName)
			require.InEpsilon(t, sum/n, mean.Value, 1e-9)
			require.False(t, mean.Above)
			require.False(t, o.Has(meter.EndedName))
			require.NotContains(t, allNotes(o), "backlog")
		})
	}
}

// A Quick run is never followed, so it shows what the run was at its end.
func TestFollowingLeavesTheRunAsItWas(t *testing.T) {
	for _, name := range []string{"retrying-counts-as-failed", "retrying-service"} {
		run := func(x scenario.Execution) *scenario.Outcome {
			s, _, err := experiments.Catalog().Open("testdata/inputs/"+name+".yaml", "duration=2s")
			require.NoError(t, err)
			p, err := s.Plan(1)
			require.NoError(t, err)
			x.Record = true
			o, err := p.Execute(x)
			require.NoError(t, err)
			return o
		}
		followed, quick := run(scenario.Execution{Preview: true}), run(scenario.Execution{Quick: true})
		require.Positive(t, metricValue(t, followed, meter.UnderWayName), name)
		require.Equal(t, quick.Result, followed.Result, name)
		require.Equal(t, quick.History, followed.History, name)
		require.Equal(t, quick.Verdicts, followed.Verdicts, name)
		require.Len(t, followed.Trace.Whole(), len(quick.Trace.Whole()), name)
	}
}

func TestRetriesAtTheEndDoNotLowerAvailability(t *testing.T) {
	for seed := range long.Size[uint64](1, 5) {
		o := input(t, "retrying-service", seed+1)
		require.Positive(t, metricValue(t, o, meter.UnderWayName))
		require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName))
		require.False(t, scenariotest.MeasureNamed(t, o, meter.MeanName).Above)

		o = input(t, "retrying-counts-as-failed", seed+1, "duration=5s", "availability={}")
		require.Equal(t, 1.0, metricValue(t, o, result.ByRequestName))
	}
}

// Whatever is pending when the servers have died for good stays unanswered, even if it is younger than the timeout.
func TestADeadServerShowsAtTheEnd(t *testing.T) {
	for name, sets := range map[string][]string{
		"retrying-service":          {"faults=[{kind: crash, service: api, at: 1900ms}]"},
		"retrying-counts-as-failed": {"faults=[{kind: crash, nodes: [0, 1, 2], at: 1900ms}]"},
	} {
		o := input(t, name, 1, append(sets, "duration=2s", "clients.timeout=500ms", "network.loss=0")...)
		asked, ok := metricValue(t, o, meter.AskedName), metricValue(t, o, meter.OKName)
		require.Less(t, ok, asked, name)
		require.Equal(t, ok/asked, metricValue(t, o, meter.AvailabilityName), name)
		require.True(t, scenariotest.MeasureNamed(t, o, meter.MeanName).Above, name)
	}
}

// The queue takes over a second to reach its steady length, so it grows throughout a short run.
func TestAQueueThatLevelsOffIsNoBacklog(t *testing.T) {
	for seed := range uint64(3) {
		o := input(t, "load-before-first-leader", seed+1, "clients.start=600ms", "duration=1200ms")
		require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName))
		require.NotContains(t, allNotes(o), "backlog")
	}
}

// The disk serves 250 of 400 writes a second. The rest would succeed if the run went on, but only by leaving more behind.
func TestAGrowingBacklogShowsAtTheEnd(t *testing.T) {
	o := input(t, "disk-never-saturates", 1, "disk.sync=serial", "duration=5s", "clients.start=500ms", "clients.timeout=1h",
		"clients.workload={loop: open, arrivals: constant, rate: 400/s, mix: {put: 1}}")
	require.InDelta(t, 250.0/400, metricValue(t, o, meter.AvailabilityName), 0.01)
	require.True(t, scenariotest.MeasureNamed(t, o, meter.MeanName).Above)
	require.Contains(t, allNotes(o), "the backlog keeps growing")
}

// A fault that would begin after the end is no part of the run, and must not hit the pending operations.
func TestNoFaultBeginsAfterTheEnd(t *testing.T) {
	o := input(t, "retrying-counts-as-failed", 1, "duration=2s", "clients.workload.think=0s",
		"faults=[{kind: pause, node: 0, at: 100ms, for: 10ms}, {kind: crash, nodes: [0, 1, 2], up: 2000001us, down: 1h}]")
	require.Equal(t, 3.0, metricValue(t, o, meter.UnderWayName))
	require.Equal(t, 1.0, metricValue(t, o, meter.AvailabilityName))
}

func TestClientsCanStartAfterTheFirstElection(t *testing.T) {
	long.Only(t, "makes many long runs")
	const note, offered = "swamped the first election", 4 * 500.0
	for seed := range uint64(2) {
		early := input(t, "load-before-first-leader", seed+1, "duration=1200ms")
		require.Contains(t, allNotes(early), note)

		late := input(t, "load-before-first-leader", seed+1, "clients.start=600ms")
		require.NotContains(t, allNotes(late), note)
		require.GreaterOrEqual(t, late.History[0].Invoke, sim.Time(600*time.Millisecond))
		require.InEpsilon(t, offered, metricValue(t, late, "throughput"), 0.05) // three standard deviations of 4000 arrivals
		require.Zero(t, metricValue(t, late, "elections won"), "after the warm-up")
	}
	light := input(t, "load-before-first-leader", 1, "clients.workload.rate=20/s")
	require.NotContains(t, allNotes(light), note)
}

// The time before the clients start is part of the warm-up, so it does not dilute the throughput.
func TestALateStartExtendsTheWarmUp(t *testing.T) {
	o := input(t, "retrying-service", 1, "clients.start=1500ms", "network.loss=0")
	require.InDelta(t, 2*100*0.5, metricValue(t, o, meter.AskedName), 2)
	require.InEpsilon(t, 2*100, metricValue(t, o, "throughput"), 0.07) // the first responses take 20 of the 500 ms
}

func TestAMissingTimeWithinARegionGetsANote(t *testing.T) {
	const note = "network.matrix has no time within west, so a round trip of 0.5 ms is assumed"
	o := input(t, "matrix-typo-is-silent", 1, "duration=1s")
	require.InDelta(t, 0.5+65, metricValue(t, o, meter.MedianName), 1e-6)
	require.Contains(t, o.Notes(), note)

	o = input(t, "matrix-typo-is-silent", 1, "duration=1s", `network.matrix="from,to,ms\nwest,west,5\nwest,central,45\nwest,east,65\ncentral,east,25\n"`)
	require.InDelta(t, 5+65, metricValue(t, o, meter.MedianName), 1e-6)
	require.NotContains(t, allNotes(o), "network.matrix", "central and east have one node each")
}

// Slow operations are the most likely to be in flight at either end of a short measurement. Each server is an M/M/1 queue.
func TestFollowingKeepsTheLatencyOfServicesUnbiased(t *testing.T) {
	long.Only(t, "needs many requests")
	_, mean, _ := sweepText(t, `
services:
  server: {instances: 10, time: exponential(mean=100ms), balancer: random}
clients: {count: 1, timeout: 1m, workload: {loop: open, rate: 40/s}}
network: {latency: 0s}
warm-up: 3s
duration: 3500ms
seeds: 150
metrics: [latency_mean]
`)
	require.InDelta(t, 100/(1-0.4), mean.Value, 3*mean.Error)
	require.Less(t, mean.Error, 8.0)
}

func TestAnExpectationDoesNotChangeItsMetric(t *testing.T) {
	plain := lossyRun(t, 1)
	require.Positive(t, metricValue(t, plain, meter.UnderWayName))

	o := lossyRun(t, 1, "expect=[{metric: availability, value: 0.74}]")
	availability := scenariotest.MeasureNamed(t, o, meter.AvailabilityName)
	require.Equal(t, 0.74, availability.Expected)
	require.Equal(t, metricValue(t, plain, meter.AvailabilityName), availability.Value)
	require.InDelta(t, 1, availability.Value+metricValue(t, o, meter.ErrorRateName), 1e-12)
}
