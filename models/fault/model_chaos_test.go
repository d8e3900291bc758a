package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// Four overlapping faults would make a write millions of times slower, so that it outlasts any test.
func TestChaosSlowsADiskOnceAtATime(t *testing.T) {
	slowed := 0
	for seed := range uint64(200) {
		plan, err := Chaos(10*time.Second, nil).Draw(seed, 2)
		require.NoError(t, err)
		slow := map[sim.NodeID]string{}
		for _, e := range plan {
			switch a := e.Action.(type) {
			case sim.SlowDisk:
				require.Empty(t, slow[a.Node], "seed %d", seed)
				slow[a.Node] = a.Name
				slowed++
			case sim.Heal:
				for node, name := range slow {
					if name == a.Name {
						delete(slow, node)
					}
				}
			}
		}
	}
	require.Greater(t, slowed, 50)
}
