package figure

import (
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/chart"
	"lightcone/internal/testkit/long"
)

// value returns an unusual number that figures are rarely tested with.
func value(r *rand.Rand) float64 {
	odd := []float64{0, 1, -1, math.NaN(), math.Inf(1), 1e-300, 1e300, 5e-324, math.MaxFloat64, 0.5}
	if r.IntN(8) == 0 {
		return odd[r.IntN(len(odd))]
	}
	return math.Exp(4 * r.NormFloat64())
}

func values(r *rand.Rand) (list []float64) {
	for range r.IntN(6) {
		list = append(list, value(r))
	}
	return list
}

// layer returns a random layer with random data.
func layer(r *rand.Rand) Layer {
	var estimates []Estimate
	var points []XY
	var samples []Sample
	var spans []Span
	for i := range r.IntN(5) {
		x := float64(i)
		if r.IntN(3) == 0 {
			x = value(r)
		}
		y := value(r)
		estimates, points = append(estimates, Estimate{X: x, Y: y, Low: y - 1, High: y + 1}), append(points, XY{X: x, Y: y})
		samples, spans = append(samples, Sample{X: x, Values: values(r)}), append(spans, Span{Lane: r.IntN(3), From: x, To: x + 1, State: State(r.IntN(7))})
	}
	name := []string{"a", "b", "", "a long name that takes much of the width of a figure, and more than that if it goes on and on as this one does"}[r.IntN(4)]
	layers := []Layer{Points{Name: name, Data: estimates}, chart.Line{Name: name, Data: estimates}, Curve{Name: name, Form: "form", Data: points, Bold: r.IntN(2) == 0}, Rule{Form: "rule", At: value(r), Vertical: r.IntN(2) == 0}, Steps{Name: name, Data: points},
		CDF{Name: name, Values: values(r), Complement: r.IntN(2) == 0, Band: true}, chart.Histogram{Name: name, Values: values(r), Bins: r.IntN(4)}, Bars{Name: name, Data: estimates}, chart.Box{Name: name, Data: samples}, chart.Violin{Name: name, Data: samples},
		Heat{Name: name, Cells: []Cell{{X: r.IntN(3), Y: r.IntN(2), Value: value(r), Text: nil}}, Log: r.IntN(2) == 0}, chart.Dots{Name: name, Data: points}, chart.Rug{Name: name, At: values(r)}, chart.Lanes{Spans: spans},
		Bands{Name: name, Spans: []Band{{From: value(r), To: value(r), Label: "band"}}}, chart.Notes{Marks: []Note{{At: value(r), Text: "note"}, {At: value(r), Text: name}}}}
	return layers[r.IntN(len(layers))]
}

func axis(r *rand.Rand) Axis {
	a := Axis{Label: "x (ms)", Log: r.IntN(4) == 0}
	switch r.IntN(6) {
	case 0, 1:
		a = Axis{Categories: []string{"one", "two", "a category of a long name"}}
	case 2:
		a.Min, a.Max = value(r), value(r)
	}
	return a
}

// texts matches the text elements of an SVG, which may legitimately contain NaN.
var texts = regexp.MustCompile(`(?s)<(desc|text|title)[^>]*>.*?</(desc|text|title)>`)

// For any input, a figure either renders or returns an error, and the result is the same each time.
func TestAnyFigure(t *testing.T) {
	long.Only(t, "3,000 figures")
	drawn := 0
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 9))
		f := &Figure{Title: "any", Columns: r.IntN(3), Shared: r.IntN(2) == 0}
		for range 1 + r.IntN(3) {
			p := Panel{X: axis(r), Y: axis(r)}
			for range 1 + r.IntN(2) {
				p.Layers = append(p.Layers, layer(r))
			}
			f.Panels = append(f.Panels, p)
		}
		svg, err := f.SVG()
		again, second := f.SVG()
		require.Equal(t, err, second, "seed %d", seed)
		require.True(t, string(svg) == string(again), "seed %d", seed)
		for _, wrong := range []string{"NaN", "Inf"} {
			require.False(t, strings.Contains(texts.ReplaceAllString(string(svg), "<desc/>"), wrong), "seed %d: %s: %+v", seed, wrong, f.Panels)
		}
		require.NotEmpty(t, f.Alt())
		if err == nil {
			drawn++
		}
	}
	require.Greater(t, drawn, 150)
}
