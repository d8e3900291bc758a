package durability

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// A node set does not depend on the order of its nodes, and different sets have different encodings.
func TestNodeSets(t *testing.T) {
	require.Equal(t, setOf(5, 900, 31), setOf(31, 5, 900))
	seen, n := map[nodeSet]bool{}, 0
	eachSet([]uint16{9, 3, 999, 0, 512, 7}, func(s nodeSet) {
		seen[s] = true
		n++
	})
	require.Equal(t, 20, n)
	require.Len(t, seen, 20)
}
