package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Each node fails once per period, always at the same offset. If the period has room for all outages, no two nodes are
// down at once.
func TestEvery(t *testing.T) {
	const period, lasts = 60 * time.Second, 2 * time.Second
	for seed := range uint64(200) {
		for _, nodes := range []int{1, 3, 25} {
			generator := Every{Period: period, Law: Renewal{Kind: Pause, Up: dist.Constant{Value: 1}, Down: dist.Constant{Value: float64(lasts)}}}
			plan, err := Model{Laws: []Law{generator}, Until: sim.Time(3 * period)}.Draw(seed, nodes)
			require.NoError(t, err)
			require.Len(t, plan, 6*nodes)
			first := map[sim.NodeID]sim.Time{}
			paused := 0
			for _, e := range plan {
				p, ok := e.Action.(sim.Pause)
				if !ok {
					paused--
					continue
				}
				if paused++; paused > 1 {
					t.Fatalf("seed %d: %v is the second that pauses at %v", seed, p.Node, e.Time)
				}
				if at, ok := first[p.Node]; ok {
					require.Zero(t, e.Time.Sub(at)%period)
				} else {
					require.Less(t, e.Time, sim.Time(period))
					first[p.Node] = e.Time
				}
			}
			require.Len(t, first, nodes)
		}
	}
}

// If the period has no room for all outages, they overlap at random. An outage that lasts into the node's next turn
// replaces that turn.
func TestEveryWithoutRoom(t *testing.T) {
	generator := Every{Period: time.Second, Law: Renewal{Up: dist.Constant{Value: 1}, Down: dist.Constant{Value: 1.5e9}}}
	plan, err := Model{Laws: []Law{generator}, Until: 10e9}.Draw(1, 3)
	require.NoError(t, err)
	for id := range sim.NodeID(3) {
		down := plan.Intervals(3, 10e9)
		var last sim.Time
		for _, v := range down {
			if v.Node == id {
				require.True(t, last == 0 || v.From.Sub(last) == 2*time.Second, "%v", v)
				last = v.From
			}
		}
	}
	require.ErrorContains(t, Every{Law: Renewal{Crews: 1}}.Validate(3), "Law.Crews is 1, want 0")
	require.ErrorContains(t, Every{}.Validate(3), "Period is 0s, want more than 0")
}
