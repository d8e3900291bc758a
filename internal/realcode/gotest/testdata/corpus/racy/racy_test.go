package racy

import (
	"sync"
	"testing"
)

func TestCountsWithoutLock(t *testing.T) {
	var wg sync.WaitGroup
	count := 0
	for range 2 {
		wg.Go(func() { count++ })
	}
	wg.Wait()
}
