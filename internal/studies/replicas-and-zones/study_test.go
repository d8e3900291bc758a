package replicaszones

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
)

// The enumeration matches the published values for a zone unavailability of 1e-3 and a node unavailability of 1e-2
// (test vector E4 in models/reliability).
func TestPlacedExactly(t *testing.T) {
	for _, c := range []struct {
		zones []int
		want  float64
	}{{[]int{3}, 0.001297702}, {[]int{2, 1}, 0.001317284398}, {[]int{5}, 0.0010098407494}, {[]int{3, 2}, 0.0010395022076506}, {[]int{1, 1, 1, 1, 1}, 1.305587742333859e-5}} {
		require.InEpsilon(t, c.want, placedExactly(c.zones, 1e-2, 1e-3), 1e-12, placed(c.zones))
	}
}

// If zones never fail, spreading the replicas gains nothing.
func TestPlacementMattersForTheZones(t *testing.T) {
	for _, zones := range placements {
		n := 0
		for _, k := range zones {
			n += k
		}
		require.InEpsilon(t, reliability.UnavailabilityAlike(n/2+1, n, .01), placedExactly(zones, .01, 0), 1e-12)
	}
}

// A diagram that disagrees with the simulation is detected. Here the nodes are in a zone that never fails.
func TestWaysCanDiffer(t *testing.T) {
	w := studies.DiagramWays{Name: "3", Text: placementText([]int{3}), Nodes: nodesIn([]int{1, 1, 1})}
	require.NoError(t, w.Evaluate(1, 2000))
	require.True(t, w.Renewals.Covers(w.Exact.Unavailability), w.Renewals)
	require.False(t, w.World.Covers(w.Exact.Unavailability), w.World)
	r := &studies.Report{}
	r.Diagrams("placements.csv", []studies.DiagramWays{w})
	require.False(t, scenario.Failed(r.Verdicts[0].Verdict))
	require.Equal(t, "worlds agree with the exact values", r.Verdicts[1].Name)
	require.True(t, scenario.Failed(r.Verdicts[1].Verdict))
}
