package fifo

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDrainingMovesLinearlyManyElements(t *testing.T) {
	const length = 6000
	for _, n := range []int{1, 3, 1000} {
		queue := make([]int, length)
		for i := range queue {
			queue[i] = i
		}
		moved := 0
		for len(queue) > n {
			next := &queue[n]
			want := *next
			queue = Drop(queue, n)
			require.Equal(t, want, queue[0])
			if &queue[0] != next {
				moved += len(queue)
			}
		}
		require.Equal(t, length-1, queue[n-1])
		require.LessOrEqual(t, moved, maxShifted*length)
	}
}

func TestShortQueueKeepsItsCapacity(t *testing.T) {
	require.Equal(t, 8, cap(Drop(make([]int, 3, 8), 1)))
}
