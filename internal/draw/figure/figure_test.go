package figure

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
)

var (
	update = flag.Bool("update", false, "write the golden figures anew")
	seen   = flag.String("figure.png", "", "write the gallery as PNG to this directory, to be looked at")
)

// TestGallery draws each kind of figure twice, and compares it byte for byte with its golden SVG.
func TestGallery(t *testing.T) {
	for _, g := range gallery() {
		t.Run(g.name, func(t *testing.T) {
			svg, err := g.figure.SVG()
			require.NoError(t, err)
			again, err := g.figure.SVG()
			require.NoError(t, err)
			require.Equal(t, string(svg), string(again))
			golden := filepath.Join("testdata", g.name+".svg")
			if *update {
				require.NoError(t, os.WriteFile(golden, svg, 0o644))
			}
			want, err := os.ReadFile(golden)
			require.NoError(t, err)
			require.True(t, string(want) == string(svg), "%s is not what is drawn: run with -update and look at the difference", golden)
			if *seen != "" {
				png, err := g.figure.PNG()
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(filepath.Join(*seen, g.name+".png"), png, 0o644))
			}
		})
	}
}

// A pointer to a layer draws the same as the layer itself.
func TestLayersMayBePointers(t *testing.T) {
	data := []Estimate{{X: 1, Y: 1, Low: 1, High: 1}, {X: 2, Y: 3, Low: 3, High: 3}}
	want, err := fine(Points{Name: "a", Data: data}).SVG()
	require.NoError(t, err)
	got, err := fine(&Points{Name: "a", Data: data}).SVG()
	require.NoError(t, err)
	require.Equal(t, string(want), string(got))
}

func TestUsersTextStaysText(t *testing.T) {
	f := attempts()
	f.Title = hostile.Name
	f.X.Label = hostile.Name
	f.Y.Label = "a\x08\x0e\ufffe"
	svg, err := f.SVG()
	require.NoError(t, err)
	require.NoError(t, hostile.Check(svg))
}
