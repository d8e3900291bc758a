package byzantinethresholds

import (
	"fmt"
	"math"
	"strconv"

	"lightcone/internal/draw/figure"
)

// thresholds draws a grid of generals against liars, in which a cell is dark if agreement fails. Each cell is labeled
// with its outcome, and a line marks the theoretical boundary.
func thresholds(cells []cell, signed bool) *figure.Figure {
	f := &figure.Figure{
		X: figure.Axis{Label: "generals, the commander included (n)", Categories: whole(minGenerals, maxGenerals)},
		Y: figure.Axis{Label: "liars", Categories: whole(0, maxLiars)},
	}
	heat := figure.Heat{Max: 1}
	for i := range cells {
		if c := &cells[i]; c.signed == signed && c.m == c.liars {
			value, text := c.words()
			heat.Cells = append(heat.Cells, figure.Cell{X: c.n - minGenerals, Y: c.liars, Value: value, Text: text})
		}
	}
	f.Layers = append(f.Layers, heat)
	if signed {
		f.Title = "Signed messages, SM(liars): agreement with any number of liars"
		f.Caption = "each cell: outcome; behaviors that violate IC1 or IC2 (*: in a sample); messages per run without liars; –: fewer than two loyal generals"
		return f
	}
	f.Title = "Oral messages, OM(liars): agreement needs more than three generals per liar"
	f.Caption = "each cell: outcome; behaviors that violate IC1 or IC2 (*: in a sample); messages per run; dark: no agreement; –: fewer than two loyal generals"
	f.Layers = append(f.Layers, figure.Curve{Form: "n = 3 liars", Data: theoremOne(), Bold: true})
	return f
}

func whole(from, to int) (names []string) {
	for i := from; i <= to; i++ {
		names = append(names, strconv.Itoa(i))
	}
	return names
}

// theoremOne returns the boundary n > 3 liars, as steps between the cells.
func theoremOne() []figure.XY {
	xy := []figure.XY{{X: -0.5, Y: 0.5}}
	for liars := 1; liars <= maxLiars; liars++ {
		x := float64(3*liars-minGenerals) + 0.5
		xy = append(xy, figure.XY{X: x, Y: float64(liars) - 0.5}, figure.XY{X: x, Y: float64(liars) + 0.5})
	}
	return xy
}

// words returns a cell's label, and a value that is 1 if agreement fails, 0 if it holds, and NaN if the cell is
// vacuous.
func (c *cell) words() (value float64, text []string) {
	drawn := "*"
	if c.all {
		drawn = ""
	}
	switch {
	case c.vacuous():
		return math.NaN(), []string{"–"}
	case c.liars == 0:
		return 0, []string{"agreed", "no lies", strconv.Itoa(c.messages)}
	case c.breakable():
		return 1, []string{"BROKEN", strconv.FormatFloat(100*float64(c.Broken)/float64(c.Cases), 'g', 2, 64) + " %" + drawn, strconv.Itoa(c.messages)}
	}
	return 0, []string{"agreed", fmt.Sprintf("0/%d%s", c.Cases, drawn), strconv.Itoa(c.messages)}
}
