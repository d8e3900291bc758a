package shrink_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/shrink"
)

// If a failure needs every item in some set, Fewest returns exactly that set, wherever its items are.
func TestFewest(t *testing.T) {
	items := make([]int, 23)
	for i := range items {
		items[i] = i
	}
	for _, needed := range [][]int{nil, {0}, {22}, {11, 12}, {0, 22}, {3, 7, 19}, {1, 2, 3, 4, 5}, items} {
		runs := 0
		left := shrink.Fewest(items, func(some []int) bool {
			runs++
			for _, n := range needed {
				if !slices.Contains(some, n) {
					return false
				}
			}
			return true
		})
		require.Equal(t, needed, left)
		require.Less(t, runs, 300)
	}
}
