package figure_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/figure"
)

func TestMissing(t *testing.T) {
	f := &figure.Figure{Title: "Größe & Число", X: figure.Axis{Categories: []string{"ruhig", "遅い", "بطيء"}}, Y: figure.Axis{Label: "ms"},
		Layers: []figure.Layer{figure.Points{Data: []figure.Estimate{{X: 0, Y: 1, Low: 1, High: 1}, {X: 1, Y: 2, Low: 2, High: 2}, {X: 2, Y: 3, Low: 3, High: 3}}}}}
	svg, err := f.SVG()
	require.NoError(t, err)
	require.Equal(t, []string{"遅い", "بطيء"}, figure.Missing(svg))
}
