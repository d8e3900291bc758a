package planted

import (
	"sync"
	"testing"
)

// startTraffic runs a correct worker pool until the test ends. Its hundreds of operations have nothing to do with
// the bug, like most of the work in a real program.
func startTraffic(t *testing.T) {
	const workers = 4
	const requests = 150

	var mu sync.Mutex
	served := 0
	queue := make(chan int, workers)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer close(queue)
		for request := range requests {
			queue <- request
		}
	})
	for range workers {
		wg.Go(func() {
			for range queue {
				mu.Lock()
				served++
				mu.Unlock()
			}
		})
	}
	t.Cleanup(func() {
		wg.Wait()
		if served != requests {
			t.Errorf("served %d background requests, want %d", served, requests)
		}
	})
}
