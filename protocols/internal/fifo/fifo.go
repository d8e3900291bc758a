// Package fifo takes elements from the front of a slice that serves as a queue.
package fifo

import "slices"

// maxShifted is the most elements that Drop moves for each one that it removes.
const maxShifted = 16

// Drop removes the first n elements of a queue, in time proportional to n.
//
// A short queue is shifted, so that it keeps its capacity and appending never allocates. Shifting a long queue, such as
// the backlog of a stalled disk, would make draining it take quadratic time.
func Drop[T any](queue []T, n int) []T {
	if len(queue)-n <= maxShifted*n {
		return slices.Delete(queue, 0, n)
	}
	clear(queue[:n]) // lets the garbage collector free what the elements refer to
	return queue[n:]
}
