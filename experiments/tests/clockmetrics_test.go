package tests

import (
	"bytes"
	"encoding/csv"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
)

// The rates of the clocks in clock-drift.
const (
	slowRate = 0.990
	fastRate = 1.015
	rateGap  = fastRate - slowRate
)

func planDrift(t *testing.T, sets ...string) *scenario.Plan {
	t.Helper()
	s, _, err := experiments.Catalog().Open("clock-drift", sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	return p
}

func runDrift(t *testing.T, sets ...string) *scenario.Outcome {
	t.Helper()
	o, err := planDrift(t, sets...).Execute(scenario.Execution{})
	require.NoError(t, err)
	return o
}

func metricByRef(t *testing.T, o *scenario.Outcome, ref string) result.Measure {
	t.Helper()
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return runs.RefersTo(ref, m.Name) })
	require.GreaterOrEqual(t, i, 0, "no metric %s", ref)
	return o.Measures[i]
}

func TestSkewMatchesClosedForms(t *testing.T) {
	const period = 50.75 / fastRate // node 1 polls on its own clock; the run has six whole periods
	never := math.Inf(1)
	for name, c := range map[string]struct {
		sets                          []string
		peak, mean, maxError, reached float64 // seconds
	}{
		"free-running": {nil, rateGap * 300, rateGap * 150, (fastRate - 1) * 300, 5 / rateGap},
		"warm-up":      {[]string{"warm-up=250s"}, rateGap * 300, rateGap * 275, (fastRate - 1) * 300, 5 / rateGap},
		"short run":    {[]string{"duration=100s"}, rateGap * 100, rateGap * 50, (fastRate - 1) * 100, never},
		"periodic synchronization": {
			[]string{"network.latency=1ns", "clocks.sync={method: cristian, every: 50.75s}"},
			rateGap * period, rateGap * period / 2, (1 - slowRate) * 300, never,
		},
		"the fast clock overtakes at 40s": {
			[]string{"clocks.steps=[{at: 0s, by: 1s, nodes: [0]}]"},
			rateGap * 260, rateGap * (40*40 + 260*260) / 2 / 300, (fastRate - 1) * 300, 6 / rateGap,
		},
		"a brief spike": {
			[]string{"faults=null", "clocks.steps=[{at: 10s, by: -6s, nodes: [0]}, {at: 10001ms, by: 6s, nodes: [0]}]"},
			6, 6 * 0.001 / 300, 6, 10,
		},
		"a spike that ends with the warm-up": {
			[]string{"warm-up=20s", "faults=[{kind: clock-step, node: 0, by: 6s, at: 10s}, {kind: wall-step, node: 0, by: -6s, at: 20s}]"},
			0, 0, 0, 10,
		},
		"simultaneous steps": {
			[]string{"faults=[{kind: wall-step, node: 0, by: 6s, at: 10s}, {kind: wall-step, node: 1, by: 6s, at: 10s}]"},
			0, 0, 6, never,
		},
		"a drift that heals": {
			[]string{"faults=[{kind: drift, node: 0, ppm: 100000, at: 10s, for: 10s}]"},
			1, (10.0/2 + 280) / 300, 1, never,
		},
	} {
		t.Run(name, func(t *testing.T) {
			const tolerance = 1e-5 // 10 ns, in ms
			o := runDrift(t, c.sets...)
			require.InDelta(t, 1000*c.peak, metricByRef(t, o, "max_clock_skew").Value, tolerance)
			require.InDelta(t, 1000*c.mean, metricByRef(t, o, "mean_clock_skew").Value, tolerance)
			require.InDelta(t, 1000*c.maxError, metricByRef(t, o, "max_clock_error").Value, tolerance)
			reached := metricByRef(t, o, "time_to_skew_limit")
			require.InDelta(t, min(c.reached, runreport.Seconds(o.Result.Now)), reached.Value, 1e-9)
			require.Equal(t, c.reached == never, reached.Above)
			require.Equal(t, o.Plan.Scenario.WarmUp > 0, reached.WholeRun)
		})
	}
}

func TestSkewMatchesDenseSampling(t *testing.T) {
	const samples = 100_000
	const step = 10 * time.Second / samples
	sets := []string{
		"nodes=5", "duration=10s", "clocks.drift=uniform(-9000ppm, 9000ppm)", "clocks.sync={method: ntp, every: 3s}",
		`clocks.walk={every: 37ms, step: "normal(mean=0ppm, sd=9000ppm)", max: 20000ppm}`,
	}
	w, err := sim.New(planDrift(t, sets...).Config)
	require.NoError(t, err)
	defer w.Close()
	var peak, mean float64
	walls := make([]sim.Local, 5)
	for range samples {
		require.NoError(t, w.RunUntil(w.Now().Add(step)))
		for id := range walls {
			walls[id] = w.View().Wall(sim.NodeID(id))
		}
		skew := float64(slices.Max(walls)-slices.Min(walls)) / 1e6
		peak = max(peak, skew)
		mean += skew / samples
	}
	o := runDrift(t, sets...)
	tolerance := (rateGap + 2*0.02) * 1000 * step.Seconds() // the most that the skew grows between two samples
	require.InDelta(t, peak, metricByRef(t, o, "max_clock_skew").Value, tolerance)
	require.InDelta(t, mean, metricByRef(t, o, "mean_clock_skew").Value, tolerance)
	require.Equal(t, w.Digest(), o.Result.Digest, "measuring must not change the run")
}

func TestThinnedSkewTableKeepsThePeak(t *testing.T) {
	o := runDrift(t, "clocks.sync={method: cristian, every: 50ms}", "clocks.steps=[{at: 10s, by: 1s, nodes: [1]}]")
	rows, err := csv.NewReader(bytes.NewReader(o.Files[0].Data)).ReadAll()
	require.NoError(t, err)
	require.Less(t, len(rows), 300*20, "fewer rows than corrections")
	peak := 0.0
	for _, row := range rows[1:] {
		skew, err := strconv.ParseFloat(row[1], 64)
		require.NoError(t, err)
		peak = max(peak, skew)
	}
	require.Equal(t, metricByRef(t, o, "max_clock_skew").Value, peak)
}

// Every ping is misordered if its sender's clock leads by more than the latency, and no reply is.
func TestMisorderedMessagesOfAnyProtocol(t *testing.T) {
	for lead, want := range map[string]float64{"10ms": 0, "11ms": 0.5} {
		o := runDrift(t, "protocol=pingpong", "params.rounds=10", "network.latency=10ms", "faults=null",
			"clocks.steps=[{at: 0s, nodes: [0], by: "+lead+"}]")
		require.Equal(t, want, metricByRef(t, o, "messages misordered by wall clocks").Value)
	}
}
