package sweepspec

import (
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/chart"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

func packed(unit time.Duration, counts ...int) measure.Packed {
	var s measure.Samples
	for _, n := range counts {
		s.Add(time.Duration(n) * unit)
	}
	return s.Pack()
}

// onePoint returns a sweep without factors.
func onePoint(metric runs.Measure, rows ...runs.Row) *runs.Table {
	for i := range rows {
		rows[i].Seed = uint64(i + 1)
	}
	return &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{metric}, Rows: rows}
}

// withMeans returns a sweep in which a time has the given mean, in seconds, at the points 1, 2, 3 and so on.
func withMeans(means ...float64) *runs.Table {
	t := &runs.Table{Factors: []runs.Factor{{Name: "nodes", Numeric: true}}, Measures: []runs.Measure{{Name: "downtime", Unit: "s"}}}
	for point, mean := range means {
		t.Factors[0].Levels = append(t.Factors[0].Levels, runs.Level{Label: strconv.Itoa(point + 1), Value: float64(point + 1)})
		t.Points = append(t.Points, []int{point})
		for seed, noise := range []float64{0.98, 0.99, 1, 1, 1.01, 1.02} {
			t.Rows = append(t.Rows, runs.Row{Point: point, Seed: uint64(seed), Values: []float64{mean * noise}})
		}
	}
	return t
}

func requireSteps(t *testing.T, f *chart.Figure, want ...chart.XY) {
	got := f.Layers[0].(chart.Steps).Data
	require.Len(t, got, len(want))
	for i := range want {
		require.InDelta(t, want[i].X, got[i].X, 1e-9)
		require.InDelta(t, want[i].Y, got[i].Y, 1e-9)
	}
}

func TestPooledLatenciesWeighEachRequestEqually(t *testing.T) {
	run := func(ms ...int) runs.Row {
		return runs.Row{Values: []float64{float64(ms[len(ms)-1])}, Percentiles: []runs.Percentile{{Quantile: 0.99, Samples: packed(time.Millisecond, ms...)}}}
	}
	table := onePoint(runs.Measure{Name: "latency, 99th percentile", Unit: "ms"}, run(2, 2, 4), run(8))
	f := drawPlot(t, PlotSpec{Y: "latency_p99", Pooled: true, Kind: "cdf"}, table)
	require.Equal(t, "latency (ms)", f.X.Label)
	requireSteps(t, f, chart.XY{X: 2}, chart.XY{X: 2, Y: 2. / 4}, chart.XY{X: 4, Y: 3. / 4}, chart.XY{X: 8, Y: 1})

	_, err := PlotSpec{Y: "downtime", Pooled: true}.Figure(withMeans(1, 2), nil)
	require.ErrorContains(t, err, "whose samples the runs do not keep")
}

func TestPooledOutagesAllowForOpenOnes(t *testing.T) {
	run := func(mean float64, ended, open measure.Packed) runs.Row {
		return runs.Row{Values: []float64{mean * 3600}, Lengths: []*measure.Lengths{{Ended: ended, Open: open}}}
	}
	table := onePoint(runs.Measure{Name: "mean time to repair", Unit: "s"},
		run(4, packed(time.Hour, 2, 6), packed(time.Hour, 4)), run(8, packed(time.Hour, 8), packed(time.Hour)))
	f := drawPlot(t, PlotSpec{Y: "mttr", Pooled: true}, table)
	require.Equal(t, "outage length (h)", f.X.Label)
	// One of four outages ends at 2 h. The open one leaves at 4 h, so one of two ends at 6 h.
	requireSteps(t, f, chart.XY{Y: 1}, chart.XY{X: 2, Y: 3. / 4}, chart.XY{X: 6, Y: 3. / 4 / 2}, chart.XY{X: 8})
}

func TestOnePointPlotsTheEstimateOfItsTable(t *testing.T) {
	var rows []runs.Row
	for i := range 40 {
		const uptime = 3600
		failures := float64(1 + i%4)
		rows = append(rows, runs.Row{Values: []float64{uptime / failures}, Parts: []float64{uptime}, Wholes: []float64{failures}})
	}
	table := onePoint(runs.Measure{Name: "mean time to failure", Unit: "s"}, rows...)
	f := drawPlot(t, PlotsFor(table, nil, nil)[0], table)
	require.Equal(t, "mean time to failure (min)", f.Y.Label)
	point := f.Layers[0].(chart.Points).Data[0]
	require.InDelta(t, 60/2.5, point.Y, 1e-9)
	require.Less(t, point.Low, point.Y)
}

func TestWideRangeGetsALogarithmicAxis(t *testing.T) {
	isLog := func(spec PlotSpec, means ...float64) bool {
		spec.Y = "downtime"
		return drawPlot(t, spec, withMeans(means...)).Y.Log
	}
	require.True(t, isLog(PlotSpec{}, 596, 3))
	require.True(t, isLog(PlotSpec{}, 596, 40, 3))
	require.False(t, isLog(PlotSpec{}, 30, 3))
	require.False(t, isLog(PlotSpec{}, 596, 3, 0))
	require.False(t, isLog(PlotSpec{}, 1, 100, 199), "a straight line")
	require.False(t, isLog(PlotSpec{Log: "none"}, 596, 3))
}

func TestRareValueIsMarkedAndHasNoErrorBar(t *testing.T) {
	table := withMeans(5, 0)
	for i := range table.Rows {
		table.Rows[i].Random = true
	}
	f := drawPlot(t, PlotSpec{Y: "downtime", Kind: "points"}, table)
	require.True(t, math.IsNaN(f.Layers[0].(chart.Points).Data[1].High))
	require.Equal(t, []chart.XY{{X: 2}}, f.Layers[1].(chart.Caveats).NoInterval)
	require.Contains(t, f.Caption, "too few events at 1 point")
}

// The durations are uniform from 64 to 70 ms, which only four buckets of a histogram cover.
func TestPooledDistributionsAreSmooth(t *testing.T) {
	const n, shortest, width = 6000, 64, 6
	var microseconds []int
	for i := range n {
		microseconds = append(microseconds, 1000*shortest+i*1000*width/n)
	}
	samples := packed(time.Microsecond, microseconds...)
	for y, table := range map[string]*runs.Table{
		"latency_p99": onePoint(runs.Measure{Name: "latency, 99th percentile", Unit: "ms"},
			runs.Row{Values: []float64{70}, Percentiles: []runs.Percentile{{Quantile: 0.99, Samples: samples}}}),
		"mttr": onePoint(runs.Measure{Name: "mean time to repair", Unit: "ms"},
			runs.Row{Values: []float64{67}, Lengths: []*measure.Lengths{{Ended: samples, Open: packed(time.Second)}}}),
	} {
		f := drawPlot(t, PlotSpec{Y: y, Pooled: true, Kind: "cdf"}, table)
		require.Contains(t, f.X.Label, "(ms)")
		before := 0.0
		for _, p := range f.Layers[0].(chart.Steps).Data {
			require.InDelta(t, max(0, (p.X-shortest)/width), p.Y, 0.001, "%s at %v ms", y, p.X)
			require.Less(t, p.Y-before, 0.005, "%s at %v ms", y, p.X)
			before = p.Y
		}
		require.Equal(t, 1.0, before)
	}
}
