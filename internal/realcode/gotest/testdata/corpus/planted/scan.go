package planted

import (
	"sync"
	"sync/atomic"
)

// CountMatches scans the shards in parallel and returns the number of rows that match.
func CountMatches(shards [][]int, match func(row int) bool) int {
	var total atomic.Int64
	var wg sync.WaitGroup
	for _, shard := range shards {
		wg.Add(1)
		go func() {
			matches := scanShard(&wg, shard, match)
			// Bug: the result is stored after Done. If the other shards finish and the caller reads the total
			// while this goroutine is here, the total lacks this shard.
			total.Add(matches)
		}()
	}
	wg.Wait()
	return int(total.Load())
}

func scanShard(wg *sync.WaitGroup, shard []int, match func(row int) bool) int64 {
	defer wg.Done()
	var matches int64
	for _, row := range shard {
		if match(row) {
			matches++
		}
	}
	return matches
}
