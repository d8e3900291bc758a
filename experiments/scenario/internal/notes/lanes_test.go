package notes

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestLanesMatchAScan(t *testing.T) {
	r := sim.NewRand(1)
	tree := newLanes()
	var busyUntil []sim.Time
	for now := range sim.Time(500) {
		lane := slices.IndexFunc(busyUntil, func(until sim.Time) bool { return until <= now })
		if lane >= 0 {
			require.Equal(t, lane, tree.firstIdleAt(now))
		} else {
			lane = len(busyUntil)
			busyUntil = append(busyUntil, 0)
			require.Equal(t, lane, tree.add())
		}
		busyUntil[lane] = now + sim.Time(r.IntN(80))
		tree.occupy(lane, busyUntil[lane])
		require.Equal(t, slices.Min(busyUntil), tree.earliest())
	}
	require.Greater(t, tree.count(), 32, "the tree has grown several times")
}
