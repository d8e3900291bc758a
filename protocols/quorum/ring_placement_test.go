package quorum

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlacementSpreadsReplicasAndLoad(t *testing.T) {
	for _, c := range []struct {
		places                 string
		replicas, sites, zones int
	}{
		{"a a b b c c", 3, 3, 3},
		{"a a a b b b c c c", 3, 3, 3},
		{"dc/a dc/a dc/b dc/b dc/c dc/c", 3, 1, 3},
		{"a/x a/x a/y a/y b/x b/x b/y b/y", 4, 2, 4},
		{"a/1 a/2 a/3 b/1 b/2 b/3", 2, 2, 2},
	} {
		places := strings.Fields(c.places)
		r := ring{servers: len(places), placed: newPlacement(len(places), c.replicas, places)}
		load := make([]int, len(places))
		for span := range places {
			sites := map[string]bool{}
			zones := map[string]bool{}
			for i := range c.replicas {
				id := r.server(span, i)
				site, _, _ := strings.Cut(places[id], "/")
				sites[site] = true
				zones[places[id]] = true
				load[id]++
			}
			require.Len(t, sites, c.sites, c.places)
			require.Len(t, zones, c.zones, c.places)
			for i := range places {
				require.Equal(t, i, r.position(span, r.server(span, i)), c.places)
			}
		}
		for _, ranges := range load {
			require.Equal(t, c.replicas, ranges, c.places)
		}
	}
}

func TestPlacementKeepsARingThatAlternates(t *testing.T) {
	require.Nil(t, newPlacement(6, 3, []string{"a", "b", "c"}))
	require.Nil(t, newPlacement(5, 3, []string{"a"}))
	require.NotNil(t, newPlacement(7, 3, []string{"a", "b", "c"}), "n6 and n0 are both in a")
}
