package protocols_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols"
	"lightcone/sim"
)

// After a warm-up, every metric either covers only the time since or is marked as covering the whole run. If nothing
// more happens, nothing is counted.
func TestAWarmUpCutsEverything(t *testing.T) {
	for _, e := range protocols.Catalog() {
		t.Run(e.Name, func(t *testing.T) {
			w, m := metered(t, e)
			require.NoError(t, w.RunUntil(sim.Time(1905*time.Millisecond)))
			before := told(m)
			m.Begin()
			for name, got := range told(m) {
				if got.WholeRun {
					require.Equal(t, math.IsNaN(before[name].Value), math.IsNaN(got.Value), name)
					require.False(t, got.Value < before[name].Value, name)
				} else {
					require.True(t, math.IsNaN(got.Value) || got.Value == 0, "%q is %v after no time", name, got.Value)
				}
			}
			require.Zero(t, m.Clients())
		})
	}
}
