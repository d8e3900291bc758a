package figure

import (
	"math"
	"testing"

	"lightcone/internal/draw/chart"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"
)

// sawtooth returns teeth that rise from 0 to 100, starting at x.
func sawtooth(x, period vg.Length, teeth int) (points []vg.Point) {
	for i := range teeth {
		from := x + period*vg.Length(i)
		points = append(points, vg.Point{X: from}, vg.Point{X: from + period*0.99, Y: 100})
	}
	return points
}

func TestOnlyTheDenseStretchBecomesABand(t *testing.T) {
	points := append(sawtooth(0, 50, 2), sawtooth(100, 0.1, 1000)...)
	points[501].Y = 130
	points[900].Y = -20
	points = append(points, sawtooth(200, 50, 2)...)

	parts := stretchesOf(points)
	require.Len(t, parts, 3)
	band := parts[1]
	require.Equal(t, []bool{false, true, false}, []bool{parts[0].dense, band.dense, parts[2].dense})
	require.InDelta(t, 100, float64(band.upper[0].X), 1)
	require.InDelta(t, 200, float64(band.upper[len(band.upper)-1].X), 1)
	require.Contains(t, band.upper, points[501], "the maximum")
	require.Contains(t, band.lower, points[900], "the minimum")
	require.Less(t, len(band.upper)+len(band.lower), 80)
}

func TestReadableLinesStayLines(t *testing.T) {
	var smooth, turnsBack []vg.Point
	for i := range 10_000 {
		x := float64(i) / 30
		smooth = append(smooth, vg.Point{X: vg.Length(x), Y: vg.Length(50*math.Sin(x/10) + float64(i%2)/10)})
		turnsBack = append(turnsBack, vg.Point{X: vg.Length(i % 3), Y: vg.Length(i % 2 * 100)})
	}
	for name, points := range map[string][]vg.Point{
		"empty":      nil,
		"smooth":     smooth,
		"wide teeth": sawtooth(0, 8, 40),
		"few spikes": sawtooth(0, 0.1, 3),
		"turns back": turnsBack,
	} {
		require.Equal(t, []stretch{{upper: points, lower: points}}, stretchesOf(points), name)
	}
}

func TestDenseLayersMakeSmallFiles(t *testing.T) {
	var values []XY
	var estimates []Estimate
	for i := range 20_000 {
		at := XY{X: float64(i), Y: float64(i * i % 101)}
		values = append(values, at)
		estimates = append(estimates, Estimate{X: at.X, Y: at.Y, Low: at.Y - 5, High: at.Y + 5})
	}
	for _, layer := range []Layer{chart.Line{Name: "a", Data: estimates}, Steps{Name: "a", Data: values}, Curve{Form: "a", Data: values}} {
		svg, err := drawSVG(&Figure{Title: "Noise", X: Axis{Label: "x"}, Y: Axis{Label: "y"}, Layers: []Layer{layer}})
		require.NoError(t, err)
		require.Less(t, len(svg), 40_000, "%T", layer)
	}
}
