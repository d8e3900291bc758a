package runreport

import (
	"fmt"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
)

// FigureFiles renders a figure as name.svg and name.png. It returns no files in a program that does not import package
// figure.
func FigureFiles(f *chart.Figure, name string) ([]result.File, error) {
	if !chart.Drawn() {
		return nil, nil
	}
	svg, err1 := f.SVG()
	png, err2 := f.PNG()
	switch {
	case err1 != nil: // err2 would be the same
		return nil, fmt.Errorf("experiments: figure %s: %w", name, err1)
	case err2 != nil:
		return nil, fmt.Errorf("experiments: figure %s: %w", name, err2)
	}
	return []result.File{{Name: name + ".svg", Data: svg}, {Name: name + ".png", Data: png}}, nil
}

// PointOf converts a metric to a point of a plot.
func PointOf(x float64, m result.Measure) chart.Estimate {
	return chart.Estimate{X: x, Y: m.Value, Low: m.Low, High: m.High}
}
