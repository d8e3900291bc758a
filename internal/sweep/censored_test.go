package sweep

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/chart"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// fallingDowntime returns ten runs each with a downtime of 9 s, 8 s and 4 s. It applies change to three of the last.
func fallingDowntime(change func(*runs.Row)) *Swept {
	w := sampled(runs.Measure{Name: "downtime", Unit: "s"}, 10, 0, []runs.Factor{ofNumbers("outage", 1, 4, 20)}, 9, 8, 4)
	for i := range 3 {
		change(&w.Table.At(2)[i])
	}
	return w
}

func TestIncompleteRunsAreCountedAndGiveNoTrend(t *testing.T) {
	last := []chart.XY{{X: 20, Y: 4}}
	for _, c := range []struct {
		count  string
		change func(*runs.Row)
		value  string
		row    []string
		marks  chart.Caveats
	}{
		{
			count:  "a lower bound in 3 of 10 runs at outage=20",
			change: func(r *runs.Row) { r.Above = []bool{true} },
			value:  "more than 4 s",
			row:    []string{"20", "10", "3", "> 4", "none: a lower bound in 3 runs"},
			marks:  chart.Caveats{Above: last},
		},
		{
			count:  "missing from 3 of 10 runs at outage=20",
			change: func(r *runs.Row) { r.Values[0] = math.NaN() },
			value:  "4 s in 7 of 10 runs",
			row:    []string{"20", "7", "3", "4", "none: no value in 3 runs"},
			marks:  chart.Caveats{Missing: last},
		},
	} {
		t.Run(c.count, func(t *testing.T) {
			w := fallingDowntime(c.change)
			told(t, w, `Downtime falls from 9 s to 8 s as outage goes from 1 to 4, .*; it is `+c.value+` at 20\.`)
			require.Equal(t, []string{"Downtime is " + c.count + "."}, caveats.Texts(w.metricNotes()))
			require.Equal(t, c.row, texts(w.measuredGrid(0, document.Unit{Scale: 1}))[3][:len(c.row)])

			for _, kind := range []string{"lines", "points", "bars", "box", "violin"} {
				f, err := sweepspec.PlotSpec{X: "outage", Y: "downtime", Kind: kind}.Figure(w.Table, nil)
				require.NoError(t, err)
				require.Contains(t, f.Caption, c.count)
				_, err = f.SVG()
				require.NoError(t, err)
				if kind == "lines" {
					require.Len(t, f.Layers[0].(chart.Line).Data, 2, "the line stops before the last point")
					require.Contains(t, f.Layers, c.marks)
				}
			}
		})
	}
}
