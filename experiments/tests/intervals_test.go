package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
)

// wantMetric is the range in which a metric must lie, worked out from the times of the faults.
type wantMetric struct {
	name      string
	low, high float64
	above     bool
}

func exactly(name string, x float64) wantMetric         { return wantMetric{name, x - 1e-6, x + 1e-6, false} }
func inRange(name string, low, high float64) wantMetric { return wantMetric{name, low, high, false} }
func moreThan(name string, x float64) wantMetric        { return wantMetric{name, x - 1e-6, x + 0.02, true} }

func TestInputsOfIntervalsAndOutages(t *testing.T) {
	long.Only(t, "makes many long runs")
	const (
		byTime     = result.ByTimeName
		outages    = result.OutagesName
		longest    = result.LongestName
		fullLeader = "faults=[{kind: disk-full, node: leader, at: 1s, for: 3s}]"
		elected    = "time until a leader is elected"
	)
	fiveOfNine := []wantMetric{exactly(byTime, 5.0/9), exactly(outages, 1), exactly(longest, 4)}
	fiveOfThirty := []wantMetric{exactly(byTime, 5.0/30), exactly(outages, 1), moreThan(longest, 25), moreThan(result.MTTRName, 25)}
	// The view service waits 200 ms after the last ping, which is up to 50 ms old. A client retries within 110 ms.
	failover := []wantMetric{inRange("takeover", 0.15, 0.21), inRange("downtime", 0.15, 0.32)}
	for _, c := range []struct {
		input string
		sets  []string
		want  []wantMetric
	}{
		{"warm-up-hides-first-outage", nil, fiveOfNine},
		{"warm-up-hides-first-outage", []string{"availability.warm-up=0s", "warm-up=1s"}, fiveOfNine},
		{"warm-up-hides-first-outage", []string{"faults=[]"}, []wantMetric{moreThan(result.MTTFName, 9)}},
		{"longest-outage-unmarked", nil, []wantMetric{moreThan(longest, 4)}},
		{"outage-to-the-end", nil, []wantMetric{moreThan("longest time without a write", 7), moreThan("downtime", 3.6)}},
		{"election-time-of-survivors", nil, []wantMetric{moreThan(elected, 0.5)}},
		{"isolated-database-is-available", nil, fiveOfThirty},
		{"isolated-database-is-available", []string{"faults[0].kind=crash"}, fiveOfThirty},
		{"isolated-database-is-available", []string{"faults[0].kind=mute"}, fiveOfThirty},
		{"isolated-database-is-available", []string{"faults[0].kind=errors"}, fiveOfThirty},
		{"omission-is-no-outage", nil, []wantMetric{exactly(outages, 1), exactly(longest, 3)}},
		{"omission-is-no-outage", []string{"protocol=etcdraft"}, []wantMetric{exactly(outages, 1), exactly(longest, 3)}},
		{"omission-is-no-outage", []string{"faults[0].kind=omit-send"}, []wantMetric{inRange(longest, 0.1, 0.31)}}, // an election timeout
		{"omission-is-no-outage", []string{"faults=[{kind: disturb, loss: 1, at: 1s, for: 3s}]"}, []wantMetric{inRange(longest, 3, 3.31)}},
		{"omission-is-no-outage", []string{fullLeader}, []wantMetric{exactly(outages, 0)}}, // its followers are a majority
		{"omission-is-no-outage", []string{fullLeader, "protocol=etcdraft"}, []wantMetric{exactly(longest, 3)}},
		{"isolated-database-is-available", []string{"faults=[]", "network.loss=1"}, []wantMetric{exactly(byTime, 0)}},
		{"isolated-database-is-available", []string{"faults=[]", "services.db.errors=1"}, []wantMetric{exactly(byTime, 0)}},
		{"isolated-database-is-available", []string{"faults[0].at=29.99s"}, []wantMetric{moreThan("time to recover", 0)}},
		// Without a view service, n1 is a backup. The primary drops it at the first ping after the timeout.
		{"isolated-primary", []string{"params.failover=naive"}, []wantMetric{inRange("takeover", 0.19, 0.26), inRange("downtime", 0.19, 0.37)}},
		{"isolated-primary", []string{"clients.workload.operations=10"}, []wantMetric{inRange("downtime", 0.15, 0.21)}},
		// The request that arrives at 5 s is still there at 30 s. A tenth of those that follow wait for over 22 s.
		{"isolated-database-is-available", []string{"faults=[{kind: slow, service: api, factor: 100000, at: 5s}]"},
			[]wantMetric{{"api: latency, 99th percentile", 22_000, 25_000, true}, {"api: waiting", 10_000, 12_500, true}}},
		{"isolated-primary", []string{"faults=[{kind: disturb, from: [3], loss: 0.9999, at: 0s, for: 2s}]"},
			[]wantMetric{inRange("longest time without a write", 1.9, 2.2)}},
		{"isolated-primary", nil, failover},
		{"isolated-primary", []string{"faults=[{kind: isolate, node: 1, at: 1s}]"}, failover},
		{"isolated-primary", []string{"faults=[{kind: stop, node: 1, at: 1s}]"}, failover},
		{"commit-latency-by-local-clock", nil, []wantMetric{exactly("commit latency", 2)}}, // one round trip
		{"mistake-early", nil, []wantMetric{exactly("mistakes", 2), inRange("mistake duration", 2.45, 2.501)}},
		{"mistake-early", []string{"faults=[{kind: mute, node: 1, at: 0.05s, for: 5s}]"}, []wantMetric{inRange("mistake duration", 4.7, 4.801)}},
		{"unused-setting-hides-mistake", nil, []wantMetric{inRange("query accuracy", 0.69, 0.71), inRange("mistake duration", 2.9, 3)}},
		{"overload-recovered-late", nil, []wantMetric{exactly("recovered", 1), exactly("time to recover", 0)}},
		{"overload-cut-at-warm-up", nil, []wantMetric{exactly("served during the outage", 0), exactly("recovered", 1)}},
		{"overload-cut-at-warm-up", []string{"faults[0].for=50s"}, []wantMetric{exactly("recovered", 0), moreThan("time to recover", 0)}},
	} {
		t.Run(fmt.Sprint(c.input, c.sets), func(t *testing.T) {
			o := input(t, c.input, 1, append(c.sets, "trace.events=1")...)
			for _, want := range c.want {
				m := scenariotest.MeasureNamed(t, o, want.name)
				require.True(t, want.low <= m.Value && m.Value <= want.high, "got %v, want %+v", m.Value, want)
				require.Equal(t, want.above, m.Above, want.name)
			}
		})
	}
	require.True(t, metricOf(input(t, "until-includes-warm-up", 1), elected).WholeRun)
}

func TestDriftAfterCompletionChangesNothing(t *testing.T) {
	calm := metricOf(input(t, "drift-after-completion", 1, "faults=null"), "completion time")
	require.Equal(t, calm.Value, metricOf(input(t, "drift-after-completion", 1), "completion time").Value)
}

func TestARunSaysWhatItsMetricsCannotTell(t *testing.T) {
	notes := func(name string, sets ...string) string {
		return strings.Join(input(t, name, 1, sets...).Notes(), "\n")
	}
	require.Regexp(t, `leaves out partial message loss, except in stalls; see the uptime seen by clients`, notes("omission-is-no-outage", "faults[0].p=0.9"))
	require.NotContains(t, notes("omission-is-no-outage"), "availability by time")
	require.Contains(t, notes("overload-recovered-late", "duration=25s"), "too soon after the outage")
	require.Empty(t, notes("warm-up-hides-first-outage"))
}

func TestSweepsOfOpenIntervals(t *testing.T) {
	findings := func(name string, options sweep.Options) string {
		w, err := sweep.New(experiments.Catalog(), "testdata/inputs/"+name+".yaml", options)
		require.NoError(t, err)
		return strings.Join(swept(t, w).Summary(nil).Findings, "\n")
	}
	text := findings("outage-to-the-end", sweep.Options{Seeds: "5", Vary: []string{"faults[1].for=1s,4s,20s"}, Measure: []string{"downtime"}})
	require.Contains(t, text, "more than 3.6")
	require.NotContains(t, text, "falls")

	text = findings("longest-outage-unmarked", sweep.Options{Seeds: "5", Vary: []string{"faults[0].for=1s,20s"}, Measure: []string{"longest_outage"}})
	require.Contains(t, text, "more than 4")

	// Eight runs elect a leader after 0.29 s on average, and 32 end at 0.5 s.
	text = findings("election-time-of-survivors", sweep.Options{Seeds: "40", Measure: []string{"time_until_leader_elected"}})
	require.Regexp(t, `more than 0\.4[56].* 32 of 40 runs`, text)
}

// A crash comes on average half an interval after the last heartbeat, which took 1 ms to arrive.
func TestRecurringCrashesGiveADetectionTime(t *testing.T) {
	crashes := "faults=[{kind: crash, node: 1, up: exponential(2s), down: 1s}]"
	w, err := sweep.New(experiments.Catalog(), "testdata/inputs/mistake-early.yaml",
		sweep.Options{Seeds: "100", Set: []string{crashes, "duration=30s"}, Measure: []string{"detection_time"}})
	require.NoError(t, err)
	mean := swept(t, w).Table.Cell(0, 0).Mean
	require.Positive(t, mean.Bounds, "some runs end during a detection")
	require.True(t, mean.Known())
	require.InDelta(t, 0.3-0.05+0.001, mean.Value, 4*mean.Error)
}

// The only replica is down for 2 s each time, and then needs at most a few pings to serve again. Runs hold only two or
// three such outages, and many end within one.
func TestRecurringFailoversOfShortRunsAreUnbiased(t *testing.T) {
	sets := []string{"nodes=2", "clients=null", "faults=[{kind: crash, node: 1, up: \"uniform(1s, 5s)\", down: 2s}]"}
	w, err := sweep.New(experiments.Catalog(), "testdata/inputs/outage-to-the-end.yaml", sweep.Options{Seeds: "50", Set: sets, Measure: []string{"takeover"}})
	require.NoError(t, err)
	mean := swept(t, w).Table.Cell(0, 0).Mean
	require.Positive(t, mean.Bounds)
	require.False(t, mean.Above)
	require.InDelta(t, 2.05, mean.Value, 0.05)
}
