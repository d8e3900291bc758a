package figure

import (
	"math"
	"testing"

	"lightcone/internal/draw/chart"

	"github.com/stretchr/testify/require"
)

// fine returns a valid figure.
func fine(layers ...Layer) *Figure {
	return &Figure{Title: "t", X: Axis{Label: "x"}, Y: Axis{Label: "y"}, Layers: layers}
}

func logarithmic(layers ...Layer) *Figure {
	f := fine(layers...)
	f.X.Log, f.Y.Log = true, true
	return f
}

func named(layers ...Layer) *Figure {
	f := fine(layers...)
	f.X.Categories = []string{"a", "b"}
	return f
}

// Data that cannot be drawn correctly causes an error. Nothing is dropped silently.
func TestRefused(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	one := []Estimate{{X: 1, Y: 1, Low: nan, High: nan}}
	for name, c := range map[string]struct {
		figure *Figure
		want   string
	}{
		"no layers":              {fine(), "it has no layers"},
		"no label of x":          {&Figure{Title: "t", Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: one}}}, "the horizontal axis has no label, want one with its unit"},
		"no label of y":          {&Figure{Title: "t", X: Axis{Label: "x"}, Layers: []Layer{Points{Name: "p", Data: one}}}, "the vertical axis has no label"},
		"both":                   {&Figure{Title: "t", Layers: []Layer{Points{Name: "p", Data: one}}, Panels: []Panel{{}}}, "both 1 layers and 1 panels, want only layers or only panels"},
		"points without data":    {fine(Points{Name: "p", Data: nil}), `points "p": it has no data`},
		"line without data":      {fine(chart.Line{Name: "p", Data: nil}), `line "p": it has no data`},
		"curve without data":     {fine(Curve{Form: "p"}), `curve "p": it has no data`},
		"steps without data":     {fine(Steps{Name: "p", Data: nil}), `steps "p": it has no data`},
		"dots without data":      {fine(chart.Dots{Name: "p", Data: nil}), `dots "p": it has no data`},
		"rug without data":       {fine(chart.Rug{Name: "p", At: nil}), `rug "p": it has no data`},
		"cdf without data":       {fine(CDF{Name: "p"}), `distribution "p": it has no data`},
		"histogram without data": {fine(chart.Histogram{Name: "p"}), `histogram "p": it has no data`},
		"box without data":       {fine(chart.Box{Name: "p", Data: nil}), `box "p": it has no data`},
		"empty sample":           {fine(chart.Violin{Name: "p", Data: []Sample{{X: 1, Values: nil}}}), "the sample at 1 has no data"},
		"bars without data":      {named(Bars{Name: "p", Data: nil}), `bars "p": it has no data`},
		"heat without data":      {fine(Heat{Name: "p"}), `heat map "p": an axis has no categories`},
		"lanes without names":    {fine(chart.Lanes{}), "the vertical axis has no categories"},
		"x is NaN":               {fine(Points{Name: "p", Data: []Estimate{{X: nan, Y: 1, Low: nan, High: nan}}}), "x of point 0 is NaN, want a number"},
		"y is NaN":               {fine(chart.Line{Name: "p", Data: []Estimate{{X: 1, Y: nan, Low: nan, High: nan}}}), "y of point 0 is NaN, want a number"},
		"y is infinite":          {fine(Curve{Form: "p", Data: []XY{{X: 1, Y: inf}}}), "y of point 0 is +Inf, want a number"},
		"value is NaN":           {fine(CDF{Name: "p", Values: []float64{1, nan}}), "value 1 is NaN, want a number"},
		"field is NaN":           {&Figure{Title: "t", X: Axis{Categories: []string{"a"}}, Y: Axis{Categories: []string{"b"}}, Layers: []Layer{Heat{Cells: []Cell{{Value: nan}}}}}, "value of field 0 is NaN"},
		"field is elsewhere":     {&Figure{Title: "t", X: Axis{Categories: []string{"a"}}, Y: Axis{Categories: []string{"b"}}, Layers: []Layer{Heat{Cells: []Cell{{X: 1}}}}}, "x of field 0 is category 1, want one of 0 to 0"},
		"zero on a log axis":     {logarithmic(Points{Name: "p", Data: []Estimate{{X: 1, Y: 0, Low: nan, High: nan}}}), "y of point 0 is 0, want more than 0 on a logarithmic axis"},
		"less on a log axis":     {logarithmic(chart.Dots{Name: "p", Data: []XY{{X: -1, Y: 1}}}), "x of point 0 is -1, want more than 0"},
		"values on a log axis":   {logarithmic(CDF{Name: "p", Values: []float64{0}}), "value 0 is 0, want more than 0"},
		"rule on a log axis":     {logarithmic(Points{Name: "p", Data: one}, Rule{Form: "r", At: 0}), `rule "r": it is 0, want more than 0`},
		"interval":               {fine(Points{Name: "p", Data: []Estimate{{X: 1, Y: 1, Low: 2, High: 3}}}), "the interval of point 0 is [2, 3], want one that holds 1"},
		"half an interval":       {fine(Points{Name: "p", Data: []Estimate{{X: 1, Y: 1, Low: nan, High: 3}}}), "want both ends or none"},
		"no such category":       {named(Bars{Name: "p", Data: []Estimate{{X: 2, Y: 1, Low: 1, High: 1}}}), "x of point 0 is category 2, want one of 0 to 1"},
		"between categories":     {named(Points{Name: "p", Data: []Estimate{{X: 0.5, Y: 1, Low: 1, High: 1}}}), "x of point 0 is category 0.5"},
		"bars of numbers":        {fine(Bars{Name: "p", Data: one}), "want them on one"},
		"path of categories":     {named(chart.Path{Name: "p", Data: []chart.EstimateXY{{}}}), "the horizontal axis has categories, want numbers"},
		"not from left to right": {fine(Steps{Name: "p", Data: []XY{{X: 2, Y: 1}, {X: 1, Y: 1}}}), "x of point 1 is 1, want at least 2"},
		"span":                   {&Figure{Title: "t", X: Axis{Label: "x"}, Y: Axis{Categories: []string{"n0"}}, Layers: []Layer{chart.Lanes{Spans: []Span{{Lane: 0, From: 2, To: 1, State: Up}}}}}, "span 0 is from 2 to 1"},
		"lane":                   {&Figure{Title: "t", X: Axis{Label: "x"}, Y: Axis{Categories: []string{"n0"}}, Layers: []Layer{chart.Lanes{Spans: []Span{{Lane: 1, From: 1, To: 2, State: Up}}}}}, "lane of span 0 is category 1"},
		"band":                   {fine(Bands{Name: "b", Spans: []Band{{From: 2, To: 1, Label: ""}}}), "band 0 is from 2 to 1"},
		"range":                  {&Figure{Title: "t", X: Axis{Label: "x", Min: 2, Max: 1}, Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: one}}}, "the horizontal axis is from 2 to 1, want a range"},
		"range of a log axis":    {&Figure{Title: "t", X: Axis{Label: "x", Log: true, Max: 1}, Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: one}}}, "is logarithmic and begins at 0"},
		"categories and range":   {&Figure{Title: "t", X: Axis{Categories: []string{"a"}, Max: 1}, Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: []Estimate{{X: 0, Y: 1, Low: 1, High: 1}}}}}, "has categories and also a range"},
		"unlike panels":          {&Figure{Title: "t", Shared: true, Panels: []Panel{{X: Axis{Label: "x"}, Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: one}}}, {X: Axis{Label: "x", Log: true}, Y: Axis{Label: "y"}, Layers: []Layer{Points{Name: "p", Data: one}}}}}, "its panels share their ranges but differ"},
		"too large":              {fine(Points{Name: "p", Data: []Estimate{{X: 1, Y: 1e300, Low: nan, High: nan}}}), "y of point 0 is 1e+300, want 0 or a size from 1e-100 to 1e+100"},
		"panel":                  {&Figure{Title: "t", Panels: []Panel{{Y: Axis{Label: "y"}, X: Axis{Label: "x"}, Layers: []Layer{Points{Name: "p", Data: one}}}, {}}}, "panel 2: it has no layers"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := c.figure.SVG()
			require.ErrorContains(t, err, c.want)
			_, png := c.figure.PNG()
			require.EqualError(t, png, err.Error())
		})
	}
}

// All errors are reported at once, but a thousand bad values are not listed individually.
func TestRefusedAtOnce(t *testing.T) {
	bad := make([]Estimate, 1000)
	for i := range bad {
		bad[i] = Estimate{X: float64(i), Y: math.NaN(), Low: 0, High: 0}
	}
	_, err := (&Figure{Layers: []Layer{Points{Name: "many", Data: bad}, chart.Rug{Name: "none", At: nil}}}).SVG()
	for _, want := range []string{"horizontal axis", "vertical axis", "y of point 2 is NaN", "and 997 more like these", `rug "none"`} {
		require.ErrorContains(t, err, want)
	}
	require.NotContains(t, err.Error(), "point 3 ")
}

func TestMoreSeriesThanCanBeToldApart(t *testing.T) {
	f := fine()
	for i := range maxSeries {
		f.Layers = append(f.Layers, Points{Name: string(rune('a' + i)), Data: []Estimate{{X: 1, Y: 1, Low: 1, High: 1}}})
	}
	_, err := f.SVG()
	require.NoError(t, err)
	f.Layers = append(f.Layers, Points{Name: "one more", Data: []Estimate{{X: 1, Y: 1, Low: 1, High: 1}}})
	_, err = f.SVG()
	require.ErrorContains(t, err, "it has 9 series, want at most 8")
}

// An interval that extends to infinity, or below a logarithmic axis, is drawn to the edge.
func TestOpenIntervals(t *testing.T) {
	_, err := fine(Points{Name: "p", Data: []Estimate{{X: 1, Y: 1, Low: math.Inf(-1), High: math.Inf(1)}, {X: 2, Y: 3, Low: 2, High: 4}}}).SVG()
	require.NoError(t, err)
	_, err = logarithmic(chart.Line{Name: "p", Data: []Estimate{{X: 1, Y: 1, Low: 0, High: 2}, {X: 2, Y: 3, Low: -1, High: math.Inf(1)}}}).SVG()
	require.NoError(t, err)
}
