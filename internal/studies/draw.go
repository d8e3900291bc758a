package studies

import (
	"math"

	"lightcone/internal/draw/figure"
)

// Curve samples f between from and to in the given number of steps.
func Curve(from, to float64, steps int, f func(x float64) float64) []figure.XY {
	xy := make([]figure.XY, steps+1)
	for i := range xy {
		x := from + (to-from)*float64(i)/float64(steps)
		xy[i] = figure.XY{X: x, Y: f(x)}
	}
	return xy
}

// Decades samples f between 10^from and 10^to, in steps that are even on a logarithmic axis.
func Decades(from, to float64, steps int, f func(x float64) float64) []figure.XY {
	xy := Curve(from, to, steps, func(x float64) float64 { return f(math.Pow(10, x)) })
	for i := range xy {
		xy[i].X = math.Pow(10, xy[i].X)
	}
	return xy
}

// AtLeast raises a point and its interval to least, so that a logarithmic axis can show them.
func AtLeast(least float64, e figure.Estimate) figure.Estimate {
	return figure.Estimate{X: e.X, Y: max(e.Y, least), Low: max(e.Low, least), High: max(e.High, least)}
}
