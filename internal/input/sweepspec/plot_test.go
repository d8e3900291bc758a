package sweepspec

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/chart"
	_ "lightcone/internal/draw/figure" // enables drawing
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/schematest"
)

var plotsTo = flag.String("experiments.plots", "", "write the plots of the tests as PNG to this directory, to be looked at")

// plotted returns a sweep of three factors and two metrics over 40 seeds. The latency is 0.01 s times (the loss level +
// 1), doubled under the second policy, with 10 % noise. The metric answered is 0 for one seed in four.
func plotted() *runs.Table {
	level := func(label string, v float64) runs.Level { return runs.Level{Label: label, Value: v} }
	t := &runs.Table{
		Factors: []runs.Factor{
			{Name: "network.loss", Numeric: true, Levels: []runs.Level{level("0.1", 0.1), level("0.2", 0.2), level("0.3", 0.3)}},
			{Name: "policy", Levels: []runs.Level{level("none", math.NaN()), level("full", math.NaN())}},
			{Name: "params.retry", Unit: "s", Numeric: true, Levels: []runs.Level{level("10ms", 0.01), level("100ms", 0.1), level("1s", 1)}},
		},
		Measures: []runs.Measure{{Name: "latency", Unit: "s"}, {Name: "answered"}, {Name: "never"}},
	}
	r := rand.New(rand.NewPCG(1, 2))
	for loss := range 3 {
		for policy := range 2 {
			for retry := range 3 {
				t.Points = append(t.Points, []int{loss, policy, retry})
				for seed := range uint64(40) {
					v := 0.01 * float64(loss+1) * float64(policy+1) * (1 + 0.1*r.NormFloat64())
					answered := 1.
					if seed%4 == 0 {
						answered = 0
					}
					t.Rows = append(t.Rows, runs.Row{Point: len(t.Points) - 1, Seed: seed + 1, Verdict: "pass", Digest: "0123456789abcdef",
						Values: []float64{v, answered, math.NaN()}})
				}
			}
		}
	}
	return t
}

// drawPlot draws a plot from its declaration, and writes its files if requested.
func drawPlot(t *testing.T, p PlotSpec, tab *runs.Table, expected ...Expectation) *chart.Figure {
	f, err := p.Figure(tab, expected)
	require.NoError(t, err)
	_, err = f.SVG()
	require.NoError(t, err)
	if *plotsTo != "" {
		png, err := f.PNG()
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(*plotsTo, strings.ReplaceAll(t.Name(), "/", "-")+".png"), png, 0o644))
	}
	return f
}

func TestPlot(t *testing.T) {
	tab := plotted()
	at := LevelSet{{"retry", "10ms"}}
	t.Run("lines", func(t *testing.T) {
		f := drawPlot(t, PlotSpec{X: "loss", Y: "latency", By: NameList{"policy"}, Where: at}, tab)
		require.Equal(t, "Mean latency against message loss, by policy", f.Title)
		require.Equal(t, chart.Axis{Label: "message loss", Ticks: []chart.Tick{{At: 0.1, Label: "0.1"}, {At: 0.2, Label: "0.2"}, {At: 0.3, Label: "0.3"}}}, f.X)
		require.Equal(t, chart.Axis{Label: "mean latency (s)"}, f.Y)
		require.Contains(t, f.Caption, "40 runs per point, on the same seeds; bands: 95 % confidence intervals")
		require.Contains(t, f.Caption, "retry = 10ms")
		require.Len(t, f.Layers, 2)
		line := f.Layers[1].(chart.Line)
		require.Equal(t, "full", line.Name)
		for i, e := range line.Data {
			require.InDelta(t, []float64{0.1, 0.2, 0.3}[i], e.X, 1e-12)
			require.InDelta(t, 20*float64(i+1), 1000*e.Y, 4*2*float64(i+1)/math.Sqrt(40))
			require.InDelta(t, 2.023*2*float64(i+1)/math.Sqrt(40), 1000*(e.High-e.Low)/2, 0.4*float64(i+1)) // Student's t with 39 degrees of freedom
		}
	})
	t.Run("expected", func(t *testing.T) {
		var expected []Expectation
		for i := range tab.Points {
			v := 0.01 * float64(tab.Points[i][0]+1) * float64(tab.Points[i][1]+1)
			expected = append(expected, Expectation{Point: i, Measure: "latency", Expected: v, Source: "0.01 (l+1)(p+1)"}, Expectation{Point: i, Measure: "answered", Expected: 7},
				Expectation{Point: i, Measure: "latency", Statistic: "median", Expected: 7})
		}
		f := drawPlot(t, PlotSpec{X: "loss", Y: "latency", By: NameList{"policy"}, Where: at}, tab, expected...)
		require.Len(t, f.Layers, 4)
		require.Equal(t, "none", f.Layers[2].(chart.Curve).Name)
		curve := f.Layers[3].(chart.Curve)
		require.Equal(t, "full", curve.Name)
		require.Equal(t, "expected: 0.01 (l+1)(p+1)", curve.Form)
		require.InDeltaSlice(t, []float64{0.02, 0.04, 0.06}, []float64{curve.Data[0].Y, curve.Data[1].Y, curve.Data[2].Y}, 1e-9)
	})
	t.Run("panels", func(t *testing.T) {
		f := drawPlot(t, PlotSpec{X: "retry", Y: "latency", By: NameList{"loss"}, Statistic: "median"}, tab)
		require.True(t, f.Shared)
		require.Len(t, f.Panels, 2)
		require.Equal(t, "full", f.Panels[1].Title)
		require.Equal(t, chart.Axis{Label: "retry (s)", Log: true, Ticks: []chart.Tick{{At: 0.01, Label: "0.01"}, {At: 0.1, Label: "0.1"}, {At: 1, Label: "1"}}},
			f.Panels[0].X, "10ms, 100ms, 1s grow geometrically")
		require.Equal(t, "message loss = 0.3", f.Panels[0].Layers[2].(chart.Line).Name)
	})
	t.Run("bars of a share", func(t *testing.T) {
		f := drawPlot(t, PlotSpec{X: "policy", Y: "answered", By: NameList{"loss"}, Where: at, Statistic: "share"}, tab)
		require.Equal(t, "share of runs with answered (%)", f.Y.Label)
		bars := f.Layers[0].(chart.Bars)
		require.Equal(t, 75.0, bars.Data[0].Y)
		require.InDelta(t, 58.8, bars.Data[0].Low, 0.1) // the Clopper-Pearson interval for 30 out of 40
		require.InDelta(t, 87.3, bars.Data[0].High, 0.1)
	})
	t.Run("heat", func(t *testing.T) {
		f := drawPlot(t, PlotSpec{X: "loss", Y: "latency", By: NameList{"retry"}, Kind: "heat", Where: LevelSet{{"policy", "none"}}}, tab)
		require.Equal(t, []string{"10ms", "100ms", "1s"}, f.Y.Categories)
		require.Len(t, f.Layers[0].(chart.Heat).Cells, 9)
		require.Contains(t, f.Caption, "small print: 95 % confidence intervals")
		all := make([]Expectation, len(tab.Points))
		for i := range all {
			all[i] = Expectation{Point: i, Measure: "latency", Expected: 1}
		}
		f, err := PlotSpec{X: "loss", Y: "latency", By: NameList{"retry"}, Kind: "heat", Where: LevelSet{{"policy", "none"}}}.Figure(tab, all)
		require.NoError(t, err)
		require.Contains(t, f.Caption, "small print (exp.): expected values")
		require.NotContains(t, f.Caption, "interval")
	})
	t.Run("distributions", func(t *testing.T) {
		for _, kind := range []string{"cdf", "ccdf", "histogram", "box", "violin"} {
			t.Run(kind, func(t *testing.T) {
				p := PlotSpec{Y: "latency", By: NameList{"policy"}, Kind: kind, Where: at}
				if kind == "box" || kind == "violin" {
					p.X = "loss"
				} else {
					p.Where = append(p.Where, FactorLevel{"loss", "0.10"})
				}
				require.Len(t, drawPlot(t, p, tab).Layers, 2)
			})
		}
	})
	t.Run("points on a logarithmic axis", func(t *testing.T) {
		some := plotted()
		for i := range some.Rows {
			if some.Rows[i].Point < 6 {
				some.Rows[i].Values[1] = 0 // no responses at the lowest loss rate
			}
		}
		f := drawPlot(t, PlotSpec{X: "loss", Y: "answered", Kind: "points", Log: "y", Where: LevelSet{{"policy", "none"}, {"retry", "1s"}}}, some)
		require.Len(t, f.Layers[0].(chart.Points).Data, 2)
		require.Contains(t, f.Caption, "the value is 0 at network.loss=0.1 policy=none params.retry=1s, which a logarithmic axis cannot show")
	})
}

// Errors in a plot declaration are reported, even before the runs.
func TestPlotRefuses(t *testing.T) {
	tab := plotted()
	for name, c := range map[string]struct {
		p    PlotSpec
		want []string
	}{
		"names":     {PlotSpec{X: "los", Y: "latenzy", By: NameList{"polici"}, Where: LevelSet{{"retri", "1s"}}}, []string{`y: measure is "latenzy"`, "nearest is latency", `x: factor is "los"`, "nearest is loss", "nearest is policy", "nearest is retry"}},
		"level":     {PlotSpec{X: "loss", Y: "latency", Where: LevelSet{{"policy", "ful"}}}, []string{`where: level of policy is "ful", want one of none, full; nearest is full`}},
		"twice":     {PlotSpec{X: "loss", Y: "latency", By: NameList{"network.loss"}}, []string{"by is network.loss, which is already used for x"}},
		"kind":      {PlotSpec{X: "loss", Y: "latency", Kind: "line"}, []string{`kind is "line", want one of`, "nearest is lines"}},
		"statistic": {PlotSpec{X: "loss", Y: "latency", Statistic: "p101"}, []string{`statistic is "p101"`}},
		"log":       {PlotSpec{X: "loss", Y: "latency", Log: "z"}, []string{`log is "z", want none, x, y or xy`}},
		"no x":      {PlotSpec{Y: "latency", By: NameList{"policy"}}, []string{"x is missing, want one of network.loss, params.retry"}},
		"log names": {PlotSpec{X: "policy", Y: "latency", Log: "x"}, []string{"x has categories"}},
		"x of cdf":  {PlotSpec{X: "loss", Y: "latency", Kind: "cdf"}, []string{"a cdf has the metric on that axis"}},
		"heat":      {PlotSpec{X: "loss", Y: "latency", Kind: "heat"}, []string{"by has 0 factors, want one"}},
		"legend":    {PlotSpec{X: "loss", Y: "latency", Legend: NameList{"a", "a"}}, []string{"legend has 2 names, want 1", `"a" twice`}},
		"panels":    {PlotSpec{Y: "latency", Kind: "cdf"}, []string{"want at most 6"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := c.p.Figure(tab, nil)
			for _, want := range c.want {
				require.ErrorContains(t, err, want)
			}
			require.EqualError(t, c.p.Check(tab.Factors, []string{"latency", "answered", "never"}), err.Error())
		})
	}
	_, err := PlotSpec{X: "loss", Y: "never", Where: LevelSet{{"policy", "none"}, {"retry", "1s"}}}.Figure(tab, nil)
	require.ErrorContains(t, err, "there is nothing to draw: no run has the metric at network.loss=0.1")
}

func TestPlotFileName(t *testing.T) {
	require.Equal(t, "mine", PlotSpec{Name: "mine", Y: "latency"}.FileName())
	require.Equal(t, "pings-per-round-loss-policy", PlotSpec{X: "network.loss", Y: "pings per round", By: NameList{"policy"}}.FileName())
	require.Equal(t, "p99-latency-ms-loss-box-policy-none", PlotSpec{X: "network.loss", Y: "latency (ms)", Kind: "box", Statistic: "p99", Where: LevelSet{{"policy", "none"}}}.FileName())
}

func TestGeometric(t *testing.T) {
	levels := func(values ...float64) (list []runs.Level) {
		for _, v := range values {
			list = append(list, runs.Level{Value: v})
		}
		return list
	}
	require.True(t, geometric(levels(1, 10, 100)))
	require.True(t, geometric(levels(10, 20, 50, 100)))
	require.False(t, geometric(levels(3, 5, 7, 9)))
	require.False(t, geometric(levels(0, 1, 10, 100)))
	require.False(t, geometric(levels(1, 1000)))
	require.False(t, geometric(levels(100, 10, 1)))
}

// The schemas for seeds and levels are valid JSON Schemas.
func TestSchemas(t *testing.T) {
	require.NoError(t, schematest.Prove(seedsSchema(), rangeSchema(), casesSchema()))
}

func TestLinearDataGetsALinearAxis(t *testing.T) {
	isLog := func(axes string, y func(float64) float64) bool {
		tab := plotted()
		for _, row := range tab.Rows {
			retry := tab.Factors[2].Levels[tab.Points[row.Point][2]]
			row.Values[0] = y(retry.Value)
		}
		f, err := PlotSpec{X: "retry", Y: "latency", By: NameList{"loss", "policy"}, Log: axes}.Figure(tab, nil)
		require.NoError(t, err)
		return f.X.Log
	}
	line := func(x float64) float64 { return 3 + 2*x }
	require.False(t, isLog("", line))
	require.True(t, isLog("x", line))
	require.True(t, isLog("", math.Log))
	require.True(t, isLog("", func(x float64) float64 { return 1 / x }))
}

func TestEveryKindTakesLabels(t *testing.T) {
	tab := plotted()
	for _, kind := range plotKinds {
		p := PlotSpec{Kind: kind, Y: "latency", By: NameList{"policy"}, Where: LevelSet{{"retry", "1s"}},
			XLabel: "Across", YLabel: "Upward", Legend: NameList{"Without", "Jittered"}}
		svg, err := drawPlot(t, p, tab).SVG()
		require.NoError(t, err)
		for _, label := range []string{"Across", "Upward", "Jittered"} {
			require.Contains(t, string(svg), label, kind)
		}
	}
}

func TestDefaultPlotShowsTheFormulaInPercent(t *testing.T) {
	tab := plotted()
	tab.Measures[1].Unit = "of runs"
	expected := []Expectation{{Measure: "answered", Expected: 0.75}}
	f, err := PlotsFor(tab, expected, nil)[0].Figure(tab, expected)
	require.NoError(t, err)
	require.Equal(t, "mean answered (% of runs)", f.Panels[0].Y.Label)
	require.Equal(t, 75.0, f.Panels[0].Layers[2].(chart.Curve).Data[0].Y)
}

func TestCommonForm(t *testing.T) {
	form, values := commonForm([]string{"uniform(-5ms, 5ms)", "uniform(-0.5s, 0.5s)"})
	require.Equal(t, "uniform(-x, x)", form)
	require.Equal(t, []string{"5ms", "0.5s"}, values)
	for _, levels := range [][]string{{"f(1, 2)", "f(3, 4)"}, {"f(1)", "g(1)"}, {"f(1)", "f(2)", "3"}} {
		form, _ := commonForm(levels)
		require.Empty(t, form, levels)
	}
}

func TestLongCategoriesKeepWhatDiffers(t *testing.T) {
	for _, n := range []int{6, 20} {
		f := chart.Figure{Title: "t", Y: chart.Axis{Label: "y"}, Layers: []chart.Layer{chart.Bars{Data: []chart.Estimate{{}}}}}
		for i := range n {
			f.X.Categories = append(f.X.Categories, fmt.Sprintf("normal(mean=0ppm, sd=500%dppm)", i))
		}
		svg, err := f.SVG()
		require.NoError(t, err)
		require.Contains(t, string(svg), "5003ppm)</text>")
	}
}

func TestMappingsAreNamedByTheirFirstValues(t *testing.T) {
	f := runs.Factor{Levels: []runs.Level{{Label: `{model: "synchronous", delta: "5ms"}`}, {Label: `{model: "asynchronous"}`}}}
	require.Equal(t, []string{"synchronous", "asynchronous"}, levelNames(f))
	f.Levels[1].Label = `{model: "synchronous", delta: "9ms"}`
	require.Equal(t, labels(f), levelNames(f))
}

func TestAxisHasTheUnitOfTheLevels(t *testing.T) {
	require.Equal(t, scaling{1000, "ms"}, writtenUnit(plotted().Factors[2], "mistakes"))
	loss := runs.Factor{Levels: []runs.Level{{Label: "0"}, {Label: "5%"}}}
	require.Equal(t, scaling{100, "%"}, writtenUnit(loss, "s"))
}

func TestHighAvailabilityIsDrawnAsPoints(t *testing.T) {
	tab := plotted()
	tab.Measures[0] = runs.Measure{Name: "availability", Unit: "of the time"}
	for _, row := range tab.Rows {
		row.Values[0] = 1 - row.Values[0]
	}
	f := drawPlot(t, PlotSpec{X: "policy", Y: "availability", By: NameList{"loss"}, Where: LevelSet{{"retry", "1s"}}}, tab)
	require.IsType(t, chart.Points{}, f.Layers[0])
}

func TestLinesJoinCategoriesInTheirOrder(t *testing.T) {
	f := drawPlot(t, PlotSpec{X: "policy", Y: "latency", Kind: "lines", Where: LevelSet{{"loss", "0.1"}, {"retry", "1s"}}}, plotted())
	require.Equal(t, []string{"none", "full"}, f.X.Categories)
	data := f.Layers[0].(chart.Line).Data
	require.Equal(t, []float64{0, 1}, []float64{data[0].X, data[1].X})
	require.InEpsilon(t, 2, data[1].Y/data[0].Y, 0.1)
	require.Contains(t, f.Caption, "bars: 95 %")
}

func TestFewPointsOnALogarithmicAxisHaveTheirValues(t *testing.T) {
	tab := plotted()
	for _, row := range tab.Rows {
		row.Values[1] = []float64{0.0123, 45.6}[tab.Points[row.Point][1]]
	}
	for log, want := range map[string]bool{"y": true, "none": false} {
		f := drawPlot(t, PlotSpec{X: "policy", Y: "answered", Kind: "points", Log: log, Where: LevelSet{{"loss", "0.1"}, {"retry", "1s"}}}, tab)
		svg, err := f.SVG()
		require.NoError(t, err)
		require.Equal(t, want, strings.Contains(string(svg), ">0.0123<"), log)
		require.Equal(t, want, strings.Contains(string(svg), ">45.6<"), log)
	}
}
