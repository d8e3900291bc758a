package spell_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/text/spell"
)

func TestRangesJoinInAnyOrder(t *testing.T) {
	var s spell.Ranges
	for _, n := range []uint64{9, 2, 0, 5, 1, 8} {
		s.Add(n)
	}
	require.Equal(t, "[0..2 5 8..9]", fmt.Sprint(s))
}
