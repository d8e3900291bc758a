package vector_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/vector"
)

func TestRestoreCountsMissingComponentsAsZero(t *testing.T) {
	c := vector.NewClock(2, 3)
	c.Restore(nil)
	require.Equal(t, vector.Vector{0, 0, 1}, c.Tick())
	c.Restore(vector.Vector{7})
	require.Equal(t, vector.Vector{7, 0, 1}, c.Tick())
}
