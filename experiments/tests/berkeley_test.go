package tests

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/models/clock"
	"lightcone/sim"
)

const (
	berkeley    = "{protocol: idle, nodes: 3, duration: 1m, network: 10ms, clocks: {offset: [0s, 25m, -10m], sync: berkeley}}"
	clocksAgree = "clocks agree after a round"
)

func TestBerkeleyPrintsItsFirstRound(t *testing.T) {
	for set, want := range map[string]string{
		"nodes=3":                    "n0 0s, n1 +25m, n2 -10m. The average is +5m, with no outlier. Adjustments: n0 +5m, n1 -20m, n2 +15m.",
		"clocks.sync.tolerance=15m":  "The average is -5m, without 1 outlier (n1). Adjustments: n0 -5m, n1 -30m, n2 +5m.",
		"clocks.sync.server=1":       "n0 -25m, n1 0s, n2 -35m. The average is -20m, with no outlier. Adjustments: n0 +5m, n1 -20m, n2 +15m.",
		"faults=[{stop: 1, at: 0s}]": "No reply came in time from n1. The average is -5m, with no outlier. Adjustments: n0 -5m, n2 +5m.",
	} {
		require.Contains(t, strings.Join(notedRun(t, berkeley, set).Account.Findings, " "), want)
	}
}

func TestBerkeleyMetricsFollowTheFormulas(t *testing.T) {
	const nodes = 5
	o := notedRun(t, berkeley, "nodes=5", "clocks.offset=-1s..1s", "network=5ms..15ms")
	require.Equal(t, 3.0*(nodes-1), metricOf(o, "clock messages per round").Value)
	skew := metricOf(o, "max clock skew after a round").Value
	bound := metricOf(o, "bound on clock skew after a round").Value
	require.Positive(t, skew)
	require.Less(t, skew, bound)
	require.LessOrEqual(t, bound, 2*(15.0-5), "twice half the longest round trip minus the least delay")

	// Queries to n1 take 30 ms and its replies 10 ms, so its reading errs by 10 ms, which is also its Cristian bound.
	o = notedRun(t, berkeley, "faults=[{kind: disturb, from: [0], to: [1], one-way: true, at: 0s, delay: 20ms}]", "warm-up=1s")
	require.InDelta(t, 10, metricOf(o, "max clock skew after a round").Value, 1e-6)
	require.InDelta(t, 10, metricOf(o, "bound on clock skew after a round").Value, 1e-6)

	// A slew of 500 ppm takes weeks to remove these offsets.
	o = notedRun(t, berkeley, "clocks.sync.slew=500ppm")
	require.Greater(t, metricOf(o, "max clock skew after a round").Value, 1000.0)
	require.True(t, math.IsNaN(metricOf(o, "bound on clock skew after a round").Value))

	require.Zero(t, metricOf(notedRun(t, berkeley), "max clock skew once synchronized").Value, "it waits for all three clocks")
}

// wrongSign is a planted bug: it applies adjustments in the wrong direction.
type wrongSign struct{ sim.Process }

func (p wrongSign) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if a, ok := m.(clock.Adjustment); ok {
		a.By = -a.By
		m = a
	}
	p.Process.Receive(env, from, m)
}

func TestBerkeleyCheckCatchesAPlantedBug(t *testing.T) {
	p := notedPlan(t, berkeley, "clocks.offset=[0s, 1ms, 0s]", "checks=["+clocksAgree+"]")
	correct := p.Config.New
	p.Config.New = func(id sim.NodeID) sim.Process { return wrongSign{correct(id)} }
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.Equal(t, sim.Violation, scenariotest.VerdictNamed(t, o, clocksAgree).Verdict)
}

func TestBerkeleyCheckRaisesNoFalseAlarm(t *testing.T) {
	for _, network := range []string{
		"{latency: 1ms}",
		"{latency: 1ms..300ms, loss: 0.1, duplicate: 0.3}",
		"{latency: 'exponential(mean=100ms)', duplicate: 0.3}",
	} {
		s := notedPlan(t, berkeley, "network="+network, "nodes=4", "duration=20s", "clocks.offset=-2h..2h", "clocks.drift=-5%..5%",
			"clocks.sync.every=1s", "faults=[{kind: crash, nodes: [0, 1], up: 'exponential(mean=3s)', down: 'exponential(mean=100ms)'}]").Scenario
		for seed := range uint64(long.Size(10, 400)) {
			p, err := s.Plan(seed)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Quick: true})
			require.NoError(t, err)
			v := scenariotest.VerdictNamed(t, o, clocksAgree)
			require.Equal(t, sim.Pass, v.Verdict, "%s, seed %d: %s", network, seed, v.Detail)
		}
	}
}

func TestBerkeleyNotes(t *testing.T) {
	for set, want := range map[string]string{
		"faults=[{stop: 0, at: 0s}]":                          "n1, n2: no adjustment came from the master, n0",
		`network={latency: 1ms, drop: ["n0->n1#2"]}`:          "n1: no adjustment came from the master",
		"clocks.sync.timeout=5ms":                             "every reply came after the timeout of 5ms",
		"clocks.sync={method: ntp, every: 1s, tolerance: 1s}": "clocks.sync.tolerance has no effect",
	} {
		require.Contains(t, strings.Join(notedRun(t, berkeley, set, "duration=10s").Notes(), " "), want)
	}
	require.Empty(t, notedRun(t, berkeley).Notes())
}

func TestBerkeleyCheckAppliesOnlyWhereItsBoundDoes(t *testing.T) {
	for set, want := range map[string]bool{
		"faults=[{crash: leader, at: 1s}]":                      true,
		"faults=[{kind: wall-step, node: 1, at: 15ms, by: 1s}]": false,
	} {
		o := notedRun(t, berkeley, "protocol=raft", "duration=2s", "clocks.sync.server=1", set)
		isChecked := slices.ContainsFunc(o.Verdicts, func(v result.Verdict) bool { return v.Name == clocksAgree })
		require.Equal(t, want, isChecked, set)
	}
}
