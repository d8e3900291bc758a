package goal

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRoundingNeverReachesALimit(t *testing.T) {
	require.Equal(t, 2, Digits(1.94, 2, 2), "1.9 is below the limit, as the value is")
	require.Equal(t, 3, Digits(1.98, 2, 2), "2.0 would seem to miss the limit")
	require.Equal(t, 4, Digits(2.004, 2, 2))
	require.Equal(t, 2, Digits(2, 2, 2), "the value is the limit")
}
