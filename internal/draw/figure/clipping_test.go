package figure

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
)

// squarePane returns a pane of 100 by 100 points whose axes go from 0 to 10, and what is drawn on it.
func squarePane() (*pane, *recorder.Canvas) {
	drawn := &recorder.Canvas{}
	axis := scale{max: 10, to: 100}
	canvas := draw.Canvas{Canvas: drawn, Rectangle: vg.Rectangle{Max: vg.Point{X: 100, Y: 100}}}
	return &pane{Canvas: canvas, panel: &Panel{}, x: axis, y: axis, look: &look{}}, drawn
}

func strokesOf(drawn *recorder.Canvas) (paths []vg.Path) {
	for _, action := range drawn.Actions {
		if stroke, ok := action.(*recorder.Stroke); ok {
			paths = append(paths, stroke.Path)
		}
	}
	return paths
}

func TestClippedLineKeepsItsSlope(t *testing.T) {
	p, drawn := squarePane()
	line{Data: []Estimate{{X: 2, Y: 1, Low: 1, High: 1}, {X: 1000, Y: 500, Low: 500, High: 500}}}.draw(p)
	end := strokesOf(drawn)[0][1].Pos
	require.InDelta(t, 100, float64(end.X), 0.1)
	require.InDelta(t, 50, float64(end.Y), 0.1)
}

func TestBoxOutsideTheRangeIsNotDrawn(t *testing.T) {
	p, drawn := squarePane()
	box{Data: []Sample{{X: 5, Values: []float64{20, 21, 22, 23, 24}}}}.draw(p)
	for _, action := range drawn.Actions {
		require.NotContains(t, action.Call(), "Fill(")
	}
	require.Empty(t, strokesOf(drawn))
}

func TestLineOfOnePointHasAnErrorBar(t *testing.T) {
	p, drawn := squarePane()
	line{Data: []Estimate{around(5, 5, 2)}}.draw(p)
	bar := strokesOf(drawn)[0]
	require.InDelta(t, 30, float64(bar[0].Pos.Y), 0.1)
	require.InDelta(t, 70, float64(bar[1].Pos.Y), 0.1)
}

func TestFittedAxesHoldEveryDatum(t *testing.T) {
	for seed := range uint64(200) {
		values := sample(seed, 30, func(r *rand.Rand) float64 { return float64(1+r.IntN(40)) / 10 })
		isLog := seed%2 == 0

		var estimates []Estimate
		for i, v := range values {
			estimates = append(estimates, Estimate{X: float64(i), Y: v, High: 2 * v})
		}
		needed := extents{logY: isLog}
		bars{Data: estimates}.extent(&needed)
		y := newScale(Axis{Log: isLog}, needed.y, needed.wishY)
		for _, v := range values {
			require.True(t, y.within(v), "%v in %+v", v, y)
		}

		needed = extents{logX: isLog}
		h := histogram{Values: values, Bins: 7}
		h.extent(&needed)
		total := 0.0
		for _, share := range h.heights(&pane{panel: &Panel{}, x: newScale(Axis{Log: isLog}, needed.x, needed.wishX)}) {
			total += share
		}
		require.InDelta(t, 1, total, 1e-9)
	}
}
