package sweep

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/detector"
)

// meanOfSweep returns the pooled mean of a metric at the sweep's only point.
func meanOfSweep(t *testing.T, w *Swept, name string) runs.Estimate {
	t.Helper()
	m, err := w.Table.Measure(name)
	require.NoError(t, err)
	return w.Table.Cell(0, m).Mean
}

// Runs of 100 s see three or four mistakes, and so only two or three complete cycles. Long cycles tend to be missed.
func TestMistakesOfShortRuns(t *testing.T) {
	w := swept(t, `protocol: detector
params: {algorithm: nfd-s, pairs: star, interval: 1s, delta: 1500ms}
nodes: 2
duration: 100s
network: {latency: exponential(mean=500ms), loss: 0.05}
seeds: 2000
measure: [mistake recurrence, mistake duration, good period]
`, Options{})
	link := detector.Link{Loss: 0.05, Late: func(d time.Duration) float64 { return min(1, math.Exp(-d.Seconds()/0.5)) }}
	q := link.NFDS(time.Second, 1500*time.Millisecond)
	for name, truth := range map[string]float64{"mistake recurrence": q.Recurrence, "mistake duration": q.Mistake, "good period": q.Good} {
		e := meanOfSweep(t, w, name)
		require.InDelta(t, truth, e.Value, 4*e.Error, name)
		require.Less(t, e.Error, 0.03*truth, name)
	}
}

// This test covers constant and exponential repairs that take a sixth of the run, and the nines of a sweep in which
// most runs see no failure.
func TestRepairsAndNinesOfShortRuns(t *testing.T) {
	long.Only(t, "a sweep with many seeds")
	for _, c := range []struct {
		up, down     string
		repair, long float64
	}{{"exponential(mean=3600s)", "600s", 600, 600}, {"exponential(mean=3600s)", "exponential(mean=600s)", 600, 3600}} {
		w := swept(t, `protocol: idle
nodes: 1
duration: 1h
faults: [{kind: crash, node: 0, up: `+c.up+`, down: `+c.down+`}]
availability: {works: n0, probes: 0.01/s}
seeds: 1500
measure: [mean time to repair, nines, availability by time]
`, Options{})
		e := meanOfSweep(t, w, "mean time to repair")
		require.InDelta(t, c.repair, e.Value, 4*e.Error+1e-6, c.down)
		require.Less(t, e.Error, 30.0)
		down := 1 - meanOfSweep(t, w, "availability by time").Value
		require.InDelta(t, -math.Log10(down), meanOfSweep(t, w, "nines").Value, 1e-9)
		m, err := w.Table.Measure("mean time to repair")
		require.NoError(t, err)
		for _, x := range w.Table.Values(0, m) {
			require.LessOrEqual(t, x, c.long+1e-9)
		}
	}
}

// If no request got a response, the latency is a lower bound and cannot satisfy an "at most" expectation.
func TestExpectationsOfLowerBounds(t *testing.T) {
	w := swept(t, `protocol: kv
nodes: 1
duration: 10s
seeds: 10
clients: {count: 1, timeout: 300ms, workload: {loop: open, rate: 10/s}}
faults: [{kind: crash, node: 0, at: 0s}]
expect:
  - {measure: 'latency, median', at-most: 400}
  - {measure: 'latency, median', at-least: 200}
  - {measure: 'latency, median', at-least: 400}
  - {measure: 'latency, median', at-most: 100}
  - {measure: 'latency, median', value: 300}
`, Options{})
	got := map[string]sweepspec.Finding{}
	for _, e := range w.Expectations {
		got[e.Bound.String()+e.Source] = e.Finding()
	}
	require.Equal(t, map[string]sweepspec.Finding{"at most 400": sweepspec.Undecidable, "at least 200": sweepspec.Agreed, "at least 400": sweepspec.Undecidable, "at most 100": sweepspec.Contrary, "300": sweepspec.Undecidable}, got)
}
