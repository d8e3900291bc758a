package property_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	hunt "lightcone/internal/search/hunted"
	"lightcone/sim"
	"lightcone/sim/property"
)

func TestOnlyAGrowingLogNeedsTheUpdatesToGoOn(t *testing.T) {
	needsUpdates := func(p sim.Property) bool {
		w, err := sim.New(registers(register{}, p))
		require.NoError(t, err)
		defer w.Close()
		require.NoError(t, w.RunUntil(1))
		return hunt.Of(w.View()).NeedsUpdates
	}
	log := func(r *register) (uint64, []int) { return uint64(r.value.Stamp), nil }
	require.True(t, needsUpdates(property.LogGrows(log)))
	require.False(t, needsUpdates(property.Converges((*register).Value)))
}
