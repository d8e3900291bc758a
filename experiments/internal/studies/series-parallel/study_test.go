package seriesparallel

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
)

// One request in a hundred finds the component down. Retrying within the minute hardly helps, both by the formula and
// as measured.
func TestAskedAgain(t *testing.T) {
	m, err := asked(3, outages)
	require.NoError(t, err)
	require.Equal(t, result.Agrees, result.Agree(m), m)
	require.InDelta(t, .01*math.Exp(-2./60), m.Expected, 1e-5)
}
