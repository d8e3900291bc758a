package sweepspec

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/chart"
	"lightcone/internal/sweep/runs"
)

// overloaded returns a sweep over the clients, listed out of order, and the nodes. The mean throughput of 3 nodes is 10,
// 30 and 20 for 1, 10 and 100 clients, and half that for 5 nodes. The mean latency is the number of clients. In the two
// runs of a point, the throughput is 0.1 below and above its mean, and the latency 0.01.
func overloaded() *runs.Table {
	level := func(label string, v float64) runs.Level { return runs.Level{Label: label, Value: v} }
	t := &runs.Table{
		Factors: []runs.Factor{
			{Name: "clients.count", Numeric: true, Levels: []runs.Level{level("100", 100), level("1", 1), level("10", 10)}},
			{Name: "nodes", Numeric: true, Levels: []runs.Level{level("3", 3), level("5", 5)}},
		},
		Measures: []runs.Measure{{Name: "latency"}, {Name: "throughput"}},
	}
	for clients, peak := range []float64{20, 10, 30} {
		for nodes := range 2 {
			point := len(t.Points)
			t.Points = append(t.Points, []int{clients, nodes})
			for seed, sign := range []float64{-1, 1} {
				latency := t.Factors[0].Levels[clients].Value + sign*0.01
				throughput := peak/float64(nodes+1) + sign*0.1
				t.Rows = append(t.Rows, runs.Row{Point: point, Seed: uint64(seed), Verdict: "pass", Values: []float64{latency, throughput}})
			}
		}
	}
	return t
}

func latencyAgainstThroughput() PlotSpec {
	return PlotSpec{XMetric: "throughput", Y: "latency", By: NameList{"nodes"}}
}

func TestXMetricJoinsPointsInTheOrderOfTheFactor(t *testing.T) {
	f := drawPlot(t, latencyAgainstThroughput(), overloaded())
	require.Equal(t, "Mean latency against throughput", f.Title)
	require.Equal(t, chart.Axis{Label: "mean throughput"}, f.X)
	require.Contains(t, f.Caption, "points: clients = 1, 10, 100")
	require.Len(t, f.Layers, 2)

	// The standard error of two values is half their distance, and Student's t for them is a Cauchy distribution.
	student := math.Tan(math.Pi * 0.475)
	path := f.Layers[1].(chart.Path)
	require.Equal(t, "nodes = 5", path.Name)
	for i, want := range []chart.XY{{X: 5, Y: 1}, {X: 15, Y: 10}, {X: 10, Y: 100}} {
		got := path.Data[i]
		require.InDelta(t, want.X, got.X, 1e-9)
		require.InDelta(t, want.Y, got.Y, 1e-9)
		require.InDelta(t, want.X-0.1*student, got.Left, 1e-3)
		require.InDelta(t, want.X+0.1*student, got.Right, 1e-3)
		require.InDelta(t, want.Y+0.01*student, got.High, 1e-3)
	}
}

func TestXMetricBreaksTheCurveWhereNoRunHasIt(t *testing.T) {
	tab := overloaded()
	for _, row := range tab.Rows {
		if row.Point == 5 { // 10 clients, 5 nodes
			row.Values[1] = math.NaN()
		}
	}
	f := drawPlot(t, latencyAgainstThroughput(), tab)
	require.Len(t, f.Layers, 3)
	require.Contains(t, f.Caption, "mean throughput: no run has the metric at "+tab.Label(5))
}

func TestXMetricPlacesExpectedValues(t *testing.T) {
	const oneClient, tenClients = 2, 4 // the points with 3 nodes
	f := drawPlot(t, latencyAgainstThroughput(), overloaded(),
		Expectation{Point: oneClient, Measure: "latency", Expected: 2},
		Expectation{Point: oneClient, Measure: "throughput", Expected: 11},
		Expectation{Point: tenClients, Measure: "latency", Expected: 12})
	require.Equal(t, []chart.XY{{X: 11, Y: 2}, {X: 30, Y: 12}}, f.Layers[2].(chart.Curve).Data)
}

func TestXMetricErrors(t *testing.T) {
	for want, p := range map[string]PlotSpec{
		"for a metric, use x-metric":                    {X: "throughput"},
		"nearest is throughput":                         {X: "count", XMetric: "thruoghput"},
		"kind is bars, want lines or points":            {X: "count", XMetric: "throughput", Kind: "bars"},
		"want either pooled or x-metric":                {X: "count", XMetric: "throughput", Pooled: true},
		"want the factor that changes along each curve": {XMetric: "throughput"},
		"no factor is left":                             {XMetric: "throughput", By: NameList{"count", "nodes"}},
	} {
		p.Y = "latency"
		_, err := p.Figure(overloaded(), nil)
		require.ErrorContains(t, err, want)
	}
}
